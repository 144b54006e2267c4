namespace OrleansMl.Engines.Onnx.Tests.Serving;

internal sealed record ModelVerdict(ModelVerdictKind Kind, string Why);
