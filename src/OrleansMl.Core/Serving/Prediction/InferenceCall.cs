using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Prediction;

/// <summary>Which model is called, and by whom; wherever the call came in.</summary>
/// <param name="Model">The model's name.</param>
/// <param name="Reference">A version's number, an alias, <c>latest</c>, or empty: the model's traffic decides, else the alias <c>champion</c>, else the newest.</param>
/// <param name="Key">What keeps a caller on one version of a split; null: none.</param>
/// <param name="Caller">Who asks.</param>
public readonly record struct InferenceCall(
    string Model,
    string Reference,
    string? Key = null,
    string Caller = ""
)
{
    /// <summary>Whether the rows were joined with their features already, so that a missing feature value must stay missing.</summary>
    public bool IsJoined { get; init; }

    /// <summary>The cells that were missing before a value was imputed, by their row in the request; null if there are none.</summary>
    public IReadOnlyList<CellNote>? Imputed { get; init; }

    /// <summary>Whether the call only tries or evaluates the model, so that monitoring and the payload log must not count the call.</summary>
    public bool IsUnmonitored { get; init; }
}
