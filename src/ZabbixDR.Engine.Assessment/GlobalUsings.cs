global using System.Globalization;
global using ZabbixDR.Engine.Deployment;
global using ZabbixDR.Engine.Nodes;
global using ZabbixDR.Engine.Observation;
global using ZabbixDR.Engine.Postgres;
global using ZabbixDR.Engine.Topology;
