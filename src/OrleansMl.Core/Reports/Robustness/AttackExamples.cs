using OrleansMl.Contracts.Reports;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>Shows a few rows that an attack changed.</summary>
internal sealed class AttackExamples(ReportContext context, IReadOnlyList<AttackedFeature> features)
{
    private const int MaxExamples = 4;
    private const int MaxChanges = 5;
    private const int MaxTextLength = 60;
    private const int MaxImageBytes = 250_000;

    /// <summary>Adds the rows whose error grew most: as images if the attack changed any, and otherwise as a table.</summary>
    public void Add(
        SectionWriter section,
        string name,
        string title,
        AttackedRows clean,
        AttackedRows attacked
    )
    {
        var rows = Enumerable
            .Range(0, clean.Count)
            .Where(row => attacked.Errors[row] > clean.Errors[row])
            .OrderByDescending(row => attacked.Errors[row] - clean.Errors[row])
            .Take(MaxExamples)
            .ToList();
        if (rows.Count == 0)
            return;

        var image = features.FirstOrDefault(feature =>
            feature is { Role: FeatureRole.Image, Width: <= MaxImageBytes }
            && !Pixels(clean, feature, rows[0])
                .Span.SequenceEqual(Pixels(attacked, feature, rows[0]).Span)
        );
        if (image is not null)
        {
            section.Add(
                new ReportGallery
                {
                    Name = name,
                    Title = title,
                    Description =
                        "Each original image is followed by its adversarial version. The captions give the model's predictions.",
                    PerRow = 4,
                    Images =
                    [
                        .. rows.SelectMany(row =>
                            new[]
                            {
                                Image(clean, image, row, $"row {clean.Rows.RowNumbers[row]}"),
                                Image(attacked, image, row, "changed"),
                            }
                        ),
                    ],
                }
            );
            return;
        }

        section.Add(
            new ReportTable
            {
                Name = name,
                Title = title,
                Columns = ["row", "actual", "predicted", "after the attack", "changes"],
                Rows =
                [
                    .. rows.Select(row =>
                        (IReadOnlyList<ReportCell>)
                            [
                                clean.Rows.RowNumbers[row],
                                Show(clean.Rows.Targets[row]),
                                Show(clean.Predicted[row]),
                                Show(attacked.Predicted[row]),
                                Changes(clean.Rows, attacked.Rows, row),
                            ]
                    ),
                ],
            }
        );
    }

    private static ReadOnlyMemory<byte> Pixels(AttackedRows rows, AttackedFeature image, int row) =>
        rows.Rows.Columns[image.Index].Pixels.AsMemory(row * image.Width, image.Width);

    private ReportImage Image(AttackedRows rows, AttackedFeature image, int row, string caption) =>
        new()
        {
            Caption = $"{caption}: {Show(rows.Predicted[row])}",
            Height = image.Column.Shape[0],
            Width = image.Column.Shape[1],
            Channels = image.Column.Shape[2],
            Pixels = Pixels(rows, image, row).ToArray(),
        };

    private ReportCell Show(double value) =>
        context.IsClassification
            ? (ReportCell)context.Classes.ElementAtOrDefault((int)value)
            : value;

    private string Changes(ReportRows before, ReportRows after, int row)
    {
        var changes = features
            .Select(feature => Change(feature, before, after, row))
            .OfType<string>()
            .ToList();
        var more = changes.Count > MaxChanges ? $" and {changes.Count - MaxChanges} more" : "";
        return string.Join(", ", changes.Take(MaxChanges)) + more;
    }

    private static string? Change(
        AttackedFeature feature,
        ReportRows before,
        ReportRows after,
        int row
    )
    {
        var name = feature.Column.Name;
        var old = before.Columns[feature.Index];
        var changed = after.Columns[feature.Index];
        if (feature.Column.Shape.Count > 0)
        {
            var elements = (row * feature.Width)..((row + 1) * feature.Width);
            var isSame = old.Pixels is { } pixels
                ? pixels.AsSpan(elements).SequenceEqual(changed.Pixels.AsSpan(elements))
                : old.Vectors.AsSpan(elements).SequenceEqual(changed.Vectors.AsSpan(elements));
            return isSame ? null : $"the elements of {name}";
        }

        var from = ColumnElements.Text(old, row);
        var to = ColumnElements.Text(changed, row);
        if (from == to)
            return null;
        if (old.Numbers is { } numbers)
            return $"{name} {numbers[row]:G6} → {changed.Numbers![row]:G6}";
        if (feature.Role is not FeatureRole.Text)
            return $"{name} {Shorten(from)} → {Shorten(to)}";

        var words = ColumnElements.Words(from);
        var kept = ColumnElements.Words(to);
        var removed = words[words.Zip(kept).TakeWhile(pair => pair.First == pair.Second).Count()];
        return $"'{Shorten(removed)}' removed from {name} '{Shorten(from)}'";
    }

    private static string? Shorten(string? text) =>
        text is { Length: > MaxTextLength }
            ? $"{string.Concat(text.EnumerateRunes().Take(MaxTextLength))}…"
            : text;
}
