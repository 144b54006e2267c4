using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;

namespace OrleansMl.Core.Code;

/// <summary>The keys that scripts and notebooks share.</summary>
public abstract record CodeDocument : IUsesResources
{
    /// <summary>The environment of a task that names none.</summary>
    public const string DefaultEnvironment = "default";

    /// <summary>The uploaded code.</summary>
    [Key("The ID of the uploaded file or folder.", Unset = "the code is given in 'source'")]
    [Text("the ID that an upload returned, sha256:…", 71, "^sha256:[0-9a-f]{64}$")]
    public string? Code { get; init; }

    /// <summary>The text of the entry point.</summary>
    [Key(
        "The source code to run, written inline instead of uploaded.",
        Unset = "the code is uploaded"
    )]
    [Text("the file's text, at most 200,000 characters", 200_000)]
    public string? Source { get; init; }

    /// <summary>The file to run.</summary>
    [Key("The file to run, as a path within the uploaded code.")]
    [Text("a relative path such as train.py", CodeArchive.MaxPathLength)]
    public required string Entry { get; init; }

    /// <summary>The parameters.</summary>
    [Key("Named parameters that are passed to the script or notebook.", Unset = "none")]
    [Form(typeof(ParametersRule))]
    public JsonObject? Parameters { get; init; }

    /// <summary>The datasets, by file name.</summary>
    [Key(
        "The dataset versions that the code can read. Each is provided as the file NAME.parquet in the folder OML_DATA_DIR.",
        Unset = "none"
    )]
    [Form(typeof(DatasetFilesRule))]
    public IReadOnlyDictionary<string, string> Datasets { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The name of the split column.</summary>
    [Key(
        "Adds a column with this name to the datasets that the code reads. The column holds each row's split.",
        Unset = "no such column"
    )]
    [Text("a column name", 200)]
    public string? SplitColumn { get; init; }

    /// <summary>The environment.</summary>
    [Key(
        "The environment to run the code in. The cluster's operator configures the available environments."
    )]
    [Text("an environment's name", 64, "^[a-z0-9][a-z0-9._-]*$")]
    public string Environment { get; init; } = DefaultEnvironment;

    /// <summary>The kind of compute slot.</summary>
    [Key("The kind of compute slot; auto prefers a GPU.", Unset = "cpu")]
    [Words(Accelerators.Cpu, Accelerators.Cuda, Accelerators.Auto)]
    public string? Accelerator { get; init; }

    /// <summary>The labels that the silo must have.</summary>
    [Key("Run the code only on a silo that has these labels.", Unset = "any silo")]
    [Count(1, 32, Keys = "label names")]
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The time limit of an attempt.</summary>
    [Key("The time limit of each attempt.", Unset = "Code:MaxSeconds")]
    [Form(typeof(DurationRule))]
    public TimeSpan? Timeout { get; init; }

    /// <summary>The memory limit of a worker in bytes.</summary>
    [Key(
        "The memory limit of each worker, including its child processes.",
        Unset = "Code:MaxMemoryBytes"
    )]
    [Form(typeof(ByteSizeRule))]
    public long? Memory { get; init; }

    /// <summary>How often failed code is run again.</summary>
    [Key(
        "The number of retries if the code fails. A restart after a silo failure does not count as a retry."
    )]
    [Range(0, MaxRetries)]
    public int Retries { get; init; }

    /// <summary>The highest value of <see cref="Retries"/>.</summary>
    public const int MaxRetries = 20;

    /// <summary>The number of slots that the task needs at the same time.</summary>
    protected virtual int SlotCount => 1;

    /// <summary>Returns the slots that the task needs. The document's keys override those of the request.</summary>
    /// <exception cref="InvalidInputException">The request asks for a number of slots.</exception>
    public WorkNeeds GetNeeds(WorkNeeds requested)
    {
        ArgumentNullException.ThrowIfNull(requested);
        if (requested.Slots != 1)
            throw new InvalidInputException(
                $"slots: expected 1 slot in the request, got {requested.Slots}. To run a script on several slots, set 'workers' in the task's YAML instead."
            );

        Dictionary<string, string> labels = new(requested.Labels);
        foreach (var (name, value) in Labels)
            labels[name] = value;
        labels[EnvironmentLabels.Of(Environment)] = EnvironmentLabels.Value;
        return requested with
        {
            Accelerator = Accelerator ?? requested.Accelerator ?? Accelerators.Cpu,
            Labels = labels,
            Slots = SlotCount,
        };
    }

    /// <summary>Checks the rules that concern several keys.</summary>
    /// <exception cref="InvalidInputException">A rule is broken.</exception>
    public virtual void Check()
    {
        if (Code is null == Source is null)
            throw new InvalidInputException(
                $"Expected either 'code' (the ID of an upload) or 'source' (the text of the file), got {(Code is null ? "neither" : "both")}."
            );
        CodeArchive.RequirePath(Entry, "entry");
    }

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses() =>
        Datasets.Values.Select(dataset => ResourceUse.Read(ResourceKind.Dataset, dataset));
}
