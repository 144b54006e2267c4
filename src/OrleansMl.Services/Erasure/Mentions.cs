using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Services.Erasure;

/// <summary>
/// The resources whose state or files contain a value. A step claims those that it handles, and the receipt reports the rest.
/// </summary>
internal sealed class Mentions
{
    private readonly HashSet<(string Kind, string Name)> _found = [];
    private readonly HashSet<(string Kind, string Name)> _others = [];

    /// <summary>The tasks, runs and scoring jobs in the erasure's project, whether or not they contain a value.</summary>
    public List<StoredTask> Tasks { get; } = [];

    /// <summary>The runs that belong to an existing model version.</summary>
    public HashSet<string> RunsOfModels { get; } = [];

    public IEnumerable<(string Kind, string Name)> Unclaimed => _found;

    /// <summary>The unclaimed resources whose matches may quote someone else's rows. They are listed, and stay as they are.</summary>
    public IEnumerable<(string Kind, string Name)> Others => _others.Except(_found);

    public void AddOther(string type, string name) => _others.Add((KindOf(type), name));

    /// <summary>Claims one of the <see cref="Others"/>, because it is known to have read erased rows.</summary>
    public bool ClaimOther(string kind, string name) => _others.Remove((kind, name));

    /// <summary>Adds a resource by the type of its grain or the prefix of its artifact references.</summary>
    public void Add(string type, string name) => _found.Add((KindOf(type), name));

    public bool Contains(string kind, string name) => _found.Contains((kind, name));

    public bool Claim(string kind, string name) => _found.Remove((kind, name));

    public static string KindOf(string type) =>
        type switch
        {
            "work" => DeletionKinds.Task,
            "training-run" => DeletionKinds.Run,
            "inference-job" => DeletionKinds.Job,
            "model-version" => DeletionKinds.Model,
            "federated" => DeletionKinds.FederatedJob,
            "model-report" => "report",
            _ => type,
        };
}
