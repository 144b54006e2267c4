using System.Text.Json.Serialization;
using OrleansMl.Core.Outcomes.Changes;

namespace OrleansMl.Core.Outcomes;

/// <summary>The columns of the user's own latest training, and how they have changed.</summary>
public sealed record TrainedSchema
{
    private const int MaxPast = 16;
    private const int MaxRenamed = 256;

    /// <summary>The version that the training created.</summary>
    public int Version { get; init; }

    /// <summary>The inputs, followed by the label.</summary>
    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>The key when the training's rows were copied, or null.</summary>
    public string? Key { get; init; }

    /// <summary>The columns of earlier trainings, oldest first.</summary>
    public IReadOnlyList<PastColumns> Past { get; init; } = [];

    /// <summary>The earlier labels that have outcomes, oldest first.</summary>
    public IReadOnlyList<RetiredLabel> Retired { get; init; } = [];

    /// <summary>The first name of each column that was renamed.</summary>
    public IReadOnlyDictionary<string, string> Renamed { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The last version of the dataset that added many rows without one of the inputs; 0 if none did.</summary>
    public int IncompleteThrough { get; init; }

    /// <summary>How many rows the dataset has from the training's table, if many of the outcomes after them lack an input; otherwise null.</summary>
    public long? CompleteRows { get; init; }

    [JsonIgnore]
    public string? Label => Columns is [.., var label] ? label : null;

    /// <summary>Returns the name that a column has kept through its renames.</summary>
    public string Identify(string column) => Renamed.GetValueOrDefault(column, column);

    /// <summary>Returns the present name of each earlier column that has got another.</summary>
    public IReadOnlyDictionary<string, string> FindRenames(
        IEnumerable<string> earlier,
        IEnumerable<string> present
    ) =>
        earlier
            .Except(present)
            .Join(present, Identify, Identify, KeyValuePair.Create)
            .DistinctBy(pair => pair.Key)
            .ToDictionary();

    /// <summary>Returns the schema with further renames.</summary>
    /// <param name="table">The present columns. An earlier name may have been given to a new one.</param>
    public TrainedSchema Rename(
        IReadOnlyDictionary<string, string> renames,
        IReadOnlyCollection<string> table
    ) =>
        this with
        {
            Renamed = renames
                .Select(each => KeyValuePair.Create(each.Value, Identify(each.Key)))
                .UnionBy(Renamed, each => each.Key)
                .Where(each =>
                    each.Key != each.Value
                    && !(table.Contains(each.Key) && table.Contains(each.Value))
                )
                .Take(MaxRenamed)
                .ToDictionary(),
        };

    /// <summary>Checks whether a dataset that was begun for this schema has a champion's label.</summary>
    public bool HasLabelOf(RetrainedTask champion) => Label is null || Label == champion.Label;

    /// <summary>Returns the schema with the last dataset version of its label. A repeated call changes nothing.</summary>
    public TrainedSchema Retire(int dataset) =>
        Label is null || Retired.Any(each => each.Label == Label)
            ? this
            : this with
            {
                Retired = [.. Retired.TakeLast(MaxPast - 1), new(Label, Version, dataset)],
            };

    /// <summary>Returns the schema after another training, or after a rollback to one.</summary>
    /// <param name="latest">The model's latest version.</param>
    public TrainedSchema Follow(RetrainedTask task, int latest)
    {
        var version = task.Version.Id.Version;
        var isRollback = version < Version || (Past is [.., var last] && version <= last.Through);
        return new()
        {
            Version = version,
            Columns = [.. task.Columns],
            Renamed = Renamed,
            Retired = [.. Retired.Where(each => each.Label != task.Label)],
            Past =
                Columns is [] || Columns.SequenceEqual(task.Columns)
                    ? Past
                    :
                    [
                        .. Past.TakeLast(MaxPast - 1),
                        new(isRollback ? latest : version - 1, Columns),
                    ],
        };
    }
}
