console.log(import.meta.url, process.cwd(), process.argv[1]);
