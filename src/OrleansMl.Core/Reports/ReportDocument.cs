using System.Text.Json.Serialization;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;

namespace OrleansMl.Core.Reports;

/// <summary>The request for a model report.</summary>
public sealed record ReportDocument : IUsesResources
{
    /// <summary>The task's kind.</summary>
    public const string Kind = "report";

    /// <summary>The most columns to group by.</summary>
    internal const int MaxGroups = 20;

    /// <summary>The model version to report on.</summary>
    [Key("The model version to report on, selected by number, by alias or with 'latest'.")]
    [Text(DocumentTexts.Model, DocumentTexts.ReferenceLength, DocumentTexts.ModelPattern)]
    public required string Model { get; init; }

    /// <summary>Whether to compute the full report.</summary>
    [Key(
        "Whether to compute the full report. It uses more rows and adds slower analyses, such as gradient-based attacks. These analyses need a compute slot."
    )]
    public bool Full { get; init; }

    /// <summary>The slot of the full report's analyses.</summary>
    [Key(
        "The compute slot for the analyses of the full report. Tree models are always analyzed on a CPU.",
        Unset = "a CPU for an imported model; a free GPU or else a CPU for a network that could train on a GPU"
    )]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ComputeRequest? Compute { get; init; }

    /// <summary>The evaluation dataset.</summary>
    [Key("The dataset to evaluate on.", Unset = "the model's training dataset")]
    [Text(DocumentTexts.Dataset, 112, DocumentTexts.DatasetPattern)]
    public string? Dataset { get; init; }

    /// <summary>The split to evaluate on.</summary>
    [Key(
        "The split to evaluate on. The value 'all' selects every row.",
        Unset = "the held-out rows if the model was trained on the dataset, otherwise all rows"
    )]
    [Words("test", "validation", "train", "all")]
    public string? Split { get; init; }

    /// <summary>The ground truth.</summary>
    [Key(
        "The column with the ground truth. If the model has several targets, the report covers the one that you name here.",
        Unset = "the model's first target"
    )]
    [Text("a column name", 256)]
    public string? Label { get; init; }

    /// <summary>The columns whose groups get their own metrics.</summary>
    [Key(
        "The columns to group the rows by. The report shows the metrics of each group.",
        Unset = "none"
    )]
    [Text("a column name", 256)]
    [Count(0, MaxGroups)]
    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <summary>The attack strength.</summary>
    [Key(
        "The largest change that an attack may make to each value (the L∞ bound). For images, the change is in pixel values scaled from 0 to 1. For numeric and vector columns, it is in standard deviations."
    )]
    [Range(0, 10, Above = true)]
    public double AttackEpsilon { get; init; } = 0.1;

    /// <summary>The steps of PGD.</summary>
    [Key("The number of gradient steps in the PGD (projected gradient descent) attack.")]
    [Range(2, 1_000)]
    public int AttackSteps { get; init; } = 20;

    /// <summary>The predictions per row that a query attack may use.</summary>
    [Key("How many times a black-box attack may query the model for each attacked row.")]
    [Range(10, 10_000)]
    public int AttackQueries { get; init; } = 100;

    /// <summary>The most rows to attack.</summary>
    [Key(
        "The largest number of rows to attack.",
        Unset = "200 in the short report, 1,000 in the full report"
    )]
    [Range(20, 100_000)]
    public int? AttackRows { get; init; }

    /// <summary>The class that attributions explain.</summary>
    [Key(
        "The class to explain with SHAP values, partial dependence and integrated gradients.",
        Unset = "the positive class, or each row's most probable class"
    )]
    [Text("a class label", 256)]
    public string? ExplainedClass { get; init; }

    /// <summary>The steps of integrated gradients.</summary>
    [Key("The number of integration steps for integrated gradients.")]
    [Range(1, 2_000)]
    public int IgSteps { get; init; } = 50;

    /// <summary>The inspected layer.</summary>
    [Key(
        "The network layer to inspect, such as combiner.1. The report shows the rows that activate this layer most strongly.",
        Unset = "for images, the last activation layer"
    )]
    [Text("a layer name", 512)]
    public string? Layer { get; init; }

    /// <summary>The inspected units.</summary>
    [Key(
        "Which units or channels to show for the inspected layer, numbered from 0.",
        Unset = "the five that vary most"
    )]
    [Range(0, int.MaxValue)]
    [Count(0, 16)]
    public IReadOnlyList<int> Units { get; init; } = [];

    /// <summary>The number of shadow models.</summary>
    [Key(
        "The number of shadow models for membership inference. It is rounded up to an even number of at least 4; 0 turns the attack off.",
        Unset = "4 to 16, depending on the training time"
    )]
    [Range(0, 64)]
    public int? ShadowModels { get; init; }

    /// <summary>The seed.</summary>
    [Key("The random seed for row sampling and for the report's simulated attacks.")]
    [Range(0, int.MaxValue)]
    public int Seed { get; init; } = 42;

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses()
    {
        // The report is stored with the version, and promotion rules read it.
        yield return ResourceUse.Change(ResourceKind.Model, Model);
        if (Dataset is { } dataset)
            yield return ResourceUse.Read(ResourceKind.Dataset, dataset);
    }

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetImplicitUses(IReadOnlyList<string> inputs) =>
        inputs
            .Where(input => input.StartsWith("data/", StringComparison.Ordinal))
            .Select(rows => ResourceUse.Read(ResourceKind.Dataset, rows["data/".Length..]));
}
