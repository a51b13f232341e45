import os
import sys

import library

print(__file__, os.path.realpath(library.__file__), sys.path[0], os.path.getmtime(__file__), id(object()))
