using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Serving.Explanations;

/// <summary>Cost limits for explanations; section <c>OrleansMl:Explanations</c>.</summary>
public sealed class ExplanationOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "OrleansMl:Explanations";

    /// <summary>Maximum features, elements and patches per row that are masked to explain it.</summary>
    /// <value>The default is 1,024.</value>
    [Range(1, 1_000_000)]
    public int MaxPlayers { get; set; } = 1_024;

    /// <summary>
    /// Maximum rows evaluated to explain one request. A row takes about 10 µs with a small model, and a thousand times as long with a
    /// large one.
    /// </summary>
    /// <value>The default is 20,000.</value>
    [Range(1, 100_000_000)]
    public int MaxEvaluations { get; set; } = 20_000;

    /// <summary>Maximum rows evaluated for one request for sampled SHAP values. Exact SHAP values may take 1,000 times as many steps through trees.</summary>
    /// <value>The default is 2,000,000.</value>
    [Range(1, 1_000_000_000)]
    public int MaxShapEvaluations { get; set; } = 2_000_000;

    /// <summary>Maximum requests for SHAP values that a silo holds. It computes one at a time, and rejects further ones as overloaded.</summary>
    /// <value>The default is 8.</value>
    [Range(1, 1_000)]
    public int MaxShapRequests { get; set; } = 8;

    /// <summary>Rows per model call, if the model supports batches. Larger batches are faster, but delay other calls longer.</summary>
    /// <value>The default is 64.</value>
    [Range(1, 100_000)]
    public int BatchRows { get; set; } = 64;
}
