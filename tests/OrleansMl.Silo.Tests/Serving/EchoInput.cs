namespace OrleansMl.Silo.Tests.Serving;

internal sealed record EchoInput(string Name, string Datatype, params long[] Shape);
