import './meta.ts';
