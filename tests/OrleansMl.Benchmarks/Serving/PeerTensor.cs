namespace OrleansMl.Benchmarks.Serving;

internal sealed record PeerTensor(string Name, long[] Shape, string Datatype, float[] Data);
