namespace OrleansMl.Benchmarks.Serving;

internal sealed record PeerRequest(IReadOnlyList<PeerTensor> Inputs);
