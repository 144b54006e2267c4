using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Core.Outcomes.Changes;

/// <summary>Says which label each version of a model predicts, and from which inputs. A renamed column has one name in all of them.</summary>
/// <param name="known">The inputs and the label of the versions that could be read.</param>
/// <param name="schema">Stands in for the others, whose predictions outlive them.</param>
public sealed class ColumnHistory(
    IReadOnlyDictionary<int, IReadOnlyList<string>> known,
    TrainedSchema schema
)
{
    /// <summary>Returns the history of some versions of a model without continuous training.</summary>
    public static ColumnHistory Of(IReadOnlyDictionary<int, LiveTask> tasks) =>
        new(tasks.ToDictionary(task => task.Key, task => task.Value.Columns), new());

    /// <summary>Returns the column of a version's label; null if it is unknown.</summary>
    public string? FindLabelColumn(int version) =>
        ColumnsOf(version) is [.., var label] ? label : null;

    /// <summary>Returns the first name of that column.</summary>
    public string? LabelOf(int version) =>
        FindLabelColumn(version) is { } label ? schema.Identify(label) : null;

    /// <summary>Checks whether a version predicts a label, or may do so.</summary>
    public bool Predicts(int version, string label) =>
        LabelOf(version) is not { } own
        || own.Equals(schema.Identify(label), StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the inputs of the champion that another version lacks.</summary>
    public IReadOnlyList<string> FindLacking(int version, RetrainedTask champion) =>
        ColumnsOf(version) is [_, ..] columns
            ? [.. champion.Inputs.ExceptBy(columns.Select(schema.Identify), schema.Identify)]
            : [];

    private IReadOnlyList<string> ColumnsOf(int version) =>
        known.GetValueOrDefault(version)
        ?? schema.Past.FirstOrDefault(each => version <= each.Through)?.Columns
        ?? schema.Columns;
}
