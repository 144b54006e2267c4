using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Explanations.Perturbation;

/// <summary>Limits on how much computation a request may use to explain predictions, for example with SHAP values.</summary>
public sealed class ExplanationOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "OrleansMl:Explanations";

    /// <summary>
    /// Maximum number of features per row in an explanation request. Each tensor element or image patch counts as one
    /// feature.
    /// </summary>
    /// <value>The default is 1,024.</value>
    [Range(1, 1_000_000)]
    public int MaxPlayers { get; set; } = 1_024;

    /// <summary>
    /// Maximum number of model evaluations that one explanation request may use. An evaluation is one prediction for one input row, usually
    /// with some features masked. One evaluation takes about 10 µs with a small model and about 10 ms with a large model.
    /// </summary>
    /// <value>The default is 20,000.</value>
    [Range(1, 100_000_000)]
    public int MaxEvaluations { get; set; } = 20_000;

    /// <summary>
    /// Maximum number of model evaluations (single-row predictions) that one request may use to estimate SHAP values. For tree models, SHAP
    /// values are computed exactly by traversing the trees. For these models, 1,000 traversal steps count as one evaluation.
    /// </summary>
    /// <value>The default is 2,000,000.</value>
    [Range(1, 1_000_000_000)]
    public int MaxShapEvaluations { get; set; } = 2_000_000;

    /// <summary>
    /// Maximum number of running or queued SHAP requests per silo. A silo processes one SHAP request at a time. Requests beyond
    /// the limit are rejected with an overload error.
    /// </summary>
    /// <value>The default is 8.</value>
    [Range(1, 1_000)]
    public int MaxShapRequests { get; set; } = 8;

    /// <summary>Rows per model call, if the model supports batches. Larger batches are faster, but delay other calls longer.</summary>
    /// <value>The default is 64.</value>
    [Range(1, 100_000)]
    public int BatchRows { get; set; } = 64;
}
