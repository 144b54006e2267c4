namespace OrleansMl.Contracts.Training;

/// <summary>The immutable ask for a training. The YAML is the truth; the other fields are what the control plane reads of it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingRunSpec")]
public sealed record TrainingRunSpec
{
    /// <summary>The whole configuration, YAML.</summary>
    [Id(0)]
    public required string Config { get; init; }

    /// <summary>A name for people.</summary>
    [Id(1)]
    public required string Name { get; init; }

    /// <summary>Model that the version is registered under.</summary>
    [Id(2)]
    public required string Model { get; init; }

    /// <summary>The exact dataset version.</summary>
    [Id(3)]
    public required Datasets.DatasetVersionId Dataset { get; init; }

    /// <summary><c>cpu</c> or <c>cuda</c>: what the slot must have.</summary>
    [Id(4)]
    public required string Accelerator { get; init; }

    /// <summary>Attempts that may fail before the run does. Attempts that end because their silo left or died don't count.</summary>
    [Id(5)]
    public int MaxAttempts { get; init; } = 3;

    /// <summary>Conditions, all of which move the alias; none: it stays.</summary>
    [Id(6)]
    public IReadOnlyList<string> PromotionRules { get; init; } = [];

    /// <summary>The alias that the rules move.</summary>
    [Id(7)]
    public string PromotionAlias { get; init; } = "champion";

    /// <summary>Newest checkpoints kept.</summary>
    [Id(8)]
    public int KeepCheckpoints { get; init; } = 2;

    /// <summary>Labels that the slot's silo must have, with these values.</summary>
    [Id(9)]
    public IReadOnlyDictionary<string, string> RequiredLabels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>Whether the data decides what the configuration leaves open. False: it is as release 0.1.0 has it, which asked for the run or may go on with it.</summary>
    [Id(10)]
    public bool DataDecides { get; init; }

    /// <summary>Who asked: among runs of one priority, whoever has fewer slots comes first.</summary>
    [Id(11)]
    public string SubmittedBy { get; init; } = "";

    /// <summary>The higher, the sooner: -100 to 100.</summary>
    [Id(12)]
    public int Priority { get; init; }

    /// <summary>The version that the training goes on from; null: it begins with nothing.</summary>
    [Id(13)]
    public TrainingStart? Start { get; init; }

    /// <summary>Slots that train it together.</summary>
    [Id(14)]
    public int Workers { get; init; } = 1;

    /// <summary>The topic whose events it learns from; null: the dataset's rows.</summary>
    [Id(15)]
    public string? Topic { get; init; }

    /// <summary>The data that the model needs. With features, <see cref="Dataset"/> holds the joined rows and this names their source; null: submitted by release 0.2.0 or earlier.</summary>
    [Id(20)]
    public Models.DataRequirement? Data { get; init; }
}
