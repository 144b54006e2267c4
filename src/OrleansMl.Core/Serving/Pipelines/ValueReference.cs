namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>A reference to a step output (<c>step.output</c>) or a request input (<c>inputs.name</c>).</summary>
internal readonly record struct ValueReference(string Step, string Tensor)
{
    /// <summary>The step name that denotes the request's inputs.</summary>
    public const string Caller = "inputs";

    public bool IsInput => Step == Caller;

    /// <summary>Splits at the first dot: tensor names may contain dots, step names may not.</summary>
    public static ValueReference? Parse(string text)
    {
        var dot = text.IndexOf('.', StringComparison.Ordinal);
        return dot > 0 && dot < text.Length - 1 ? new(text[..dot], text[(dot + 1)..]) : null;
    }

    public override string ToString() => $"{Step}.{Tensor}";
}
