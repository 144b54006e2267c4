using OrleansMl.Client.Rows;

namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>The labels of a class's other models. What a model must predict is not known at prediction time, so it is no other model's input.</summary>
internal sealed class UnknownLabels<TRow>
{
    private readonly List<(string Model, RowMember Label, MemberReaders Readers)> _labels;
    private readonly HashSet<string> _known;

    /// <param name="label">The model's own label.</param>
    public UnknownLabels(RowMember? label, TrainingOptions<TRow> options)
    {
        _known = [.. options.KnownLabels.Select(each => RowType.Select(each).Name)];
        _labels =
        [
            .. from other in options.OtherLabels ?? []
            where other.Row.IsAssignableFrom(typeof(TRow)) || other.Row.IsAssignableTo(typeof(TRow))
            where other.Member != label?.Name && !_known.Contains(other.Member)
            from member in RowType.FlatMembersOf(typeof(TRow))
            where member.Name == other.Member
            select (other.Model, member, new MemberReaders(member)),
        ];
    }

    /// <summary>Returns why a member is not known at prediction time, or null if it is.</summary>
    public string? FindReason(RowMember member) =>
        _labels
            .Where(other =>
                !_known.Contains(member.Name)
                && (other.Label.Name == member.Name || other.Readers.Contains(member))
            )
            .Select(other =>
                $"it is {(other.Label.Name == member.Name ? "" : "computed from ")}the label of the model '{other.Model}'. If it is known at prediction time, add it to {nameof(TrainingOptions<>.KnownLabels)}"
            )
            .FirstOrDefault();

    /// <summary>Returns the windows that read no such member, and adds a note for each other one.</summary>
    public IReadOnlyList<WindowFeature<TRow>> Filter(
        IReadOnlyList<WindowFeature<TRow>> windows,
        List<string> notes
    )
    {
        List<WindowFeature<TRow>> kept = [];
        foreach (var window in windows)
        {
            var note = new[] { window?.By, window?.Value }
                .Where(selector => selector is not null)
                .Select(selector => RowType.Select(selector!))
                .Where(member => FindReason(member) is not null)
                .Select(member =>
                    $"A window of {member.Place} is left out, because {FindReason(member)}."
                )
                .FirstOrDefault();
            if (note is null)
                kept.Add(window!);
            else
                notes.Add(note);
        }

        return kept;
    }
}
