using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Serving.Explanations;

/// <summary>Limits on the computation that requests to explain predictions, such as requests for SHAP values, may cause.</summary>
public sealed class ExplanationOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "OrleansMl:Explanations";

    /// <summary>Maximum features per row that an explanation may mask. Each tensor element or image patch counts as one feature.</summary>
    /// <value>The default is 1,024.</value>
    [Range(1, 1_000_000)]
    public int MaxPlayers { get; set; } = 1_024;

    /// <summary>
    /// Maximum rows that the model may evaluate to explain one request. A row takes about 10 µs with a small model, and a thousand times as
    /// long with a large one.
    /// </summary>
    /// <value>The default is 20,000.</value>
    [Range(1, 100_000_000)]
    public int MaxEvaluations { get; set; } = 20_000;

    /// <summary>
    /// Maximum rows that the model may evaluate to estimate the SHAP values of one request. Tree models compute exact SHAP values instead,
    /// and may take 1,000 times this many steps through their trees.
    /// </summary>
    /// <value>The default is 2,000,000.</value>
    [Range(1, 1_000_000_000)]
    public int MaxShapEvaluations { get; set; } = 2_000_000;

    /// <summary>
    /// Maximum requests for SHAP values that are running or waiting on a silo. The silo computes one at a time, and rejects requests beyond
    /// the limit as overloaded.
    /// </summary>
    /// <value>The default is 8.</value>
    [Range(1, 1_000)]
    public int MaxShapRequests { get; set; } = 8;

    /// <summary>Rows per model call, if the model supports batches. Larger batches are faster, but delay other calls longer.</summary>
    /// <value>The default is 64.</value>
    [Range(1, 100_000)]
    public int BatchRows { get; set; } = 64;
}
