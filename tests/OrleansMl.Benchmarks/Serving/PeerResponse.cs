namespace OrleansMl.Benchmarks.Serving;

internal sealed record PeerResponse(string ModelName, IReadOnlyList<PeerTensor> Outputs);
