using OrleansMl.Contracts.Datasets.Screening;

namespace OrleansMl.Core.Screening;

/// <summary>
/// Finds patch triggers at fixed positions. For each class it takes the images that do not look like that class, and searches for a few
/// pixel values that predict which of them have its label anyway.
/// </summary>
public sealed class BackdoorSearch
{
    private const int MaxTriggersPerClass = 5;
    private const int MaxFailures = 2;
    private const int MaxDescribedPixels = 16;
    private const int DescribedRows = 300;

    /// <summary>Eight brightness levels, for triggers whose values vary a little.</summary>
    private const int CoarseShift = 5;

    private readonly LabeledImages _images;
    private readonly ImageClusters _clusters;
    private readonly Action _pulse;
    private readonly int[] _all;
    private readonly int _minRows;

    private BackdoorSearch(LabeledImages images, Action pulse)
    {
        _images = images;
        _pulse = pulse;
        _clusters = new ImageClusters(images, pulse);
        _all = [.. Enumerable.Range(0, images.Labels.Length)];
        _minRows = Math.Max(15, _all.Length / 2_000);
    }

    /// <summary>Returns each trigger with its class, and the rows that have both.</summary>
    /// <param name="images">The images.</param>
    /// <param name="pulse">Called often; it may throw to stop the search.</param>
    public static IReadOnlyList<(int Label, IReadOnlyList<TriggerPixel> Pixels, int[] Rows)> Run(
        LabeledImages images,
        Action pulse
    )
    {
        ArgumentNullException.ThrowIfNull(images);
        var search = new BackdoorSearch(images, pulse);
        return
        [
            .. Enumerable
                .Range(0, images.Classes)
                .SelectMany(label =>
                    search
                        .FindTriggers(label)
                        .Select(found =>
                            (
                                label,
                                (IReadOnlyList<TriggerPixel>)
                                    search.Describe(found.Rule, found.Rows),
                                found.Rows
                            )
                        )
                ),
        ];
    }

    private List<(PixelRule Rule, int[] Rows)> FindTriggers(int label)
    {
        var members = Array.FindAll(_all, row => _images.Labels[row] == label);
        var others = Array.FindAll(_all, row =>
            _images.Labels[row] != label && _clusters.IsForeign(row, label)
        );
        List<(PixelRule Rule, int[] Rows)> found = [];
        foreach (var shift in (int[])[0, CoarseShift])
        {
            var remaining = members.Except(found.SelectMany(trigger => trigger.Rows)).ToArray();
            var suspects = Array.FindAll(remaining, row => _clusters.IsForeign(row, label));
            for (
                var failures = 0;
                failures < MaxFailures
                    && found.Count < MaxTriggersPerClass
                    && suspects.Length >= _minRows;

            )
            {
                var rule = new RuleSearch(_images, suspects, others, _minRows).Find(shift, _pulse);
                if (rule.Terms.Count == 0)
                    break;

                var rows = rule.Filter(_images, remaining);
                var matched = rule.Filter(_images, suspects);
                // A pattern that the whole class has is what defines the class.
                if (
                    rows.Length < 0.8 * members.Length
                    && IsTrigger(rule, rows.Length, (matched.Length, suspects.Length), others)
                )
                {
                    found.Add((rule, rows));
                    remaining = [.. remaining.Except(rows)];
                }
                else
                {
                    failures++;
                }
                suspects = [.. suspects.Except(matched)];
            }
        }
        return found;
    }

    private bool IsTrigger(PixelRule rule, int rows, (int Matched, int All) suspects, int[] others)
    {
        // A natural feature of a class also occurs in its typical images, and in similar images of other classes.
        var mistaken = rule.Filter(_images, others).Length;
        var precision = (double)suspects.Matched / (suspects.Matched + mistaken);
        if (
            suspects.Matched >= (rule.Shift == 0 ? 1 : 2) * _minRows
            && precision >= 0.8
            && suspects.Matched >= 0.55 * rows
        )
            return true;

        // A trigger in the background's color also occurs in clean images. It is accepted only with far more evidence.
        var elsewhere =
            (suspects.All - suspects.Matched + 1.0)
            / (suspects.All - suspects.Matched + others.Length - mistaken + 1);
        return rule.Shift == 0
            && suspects.Matched >= Math.Max(10 * _minRows, 0.008 * _all.Length)
            && suspects.Matched >= 0.4 * suspects.All
            && precision >= 8 * elsewhere;
    }

    /// <summary>Lists the rule's pixels, and those that nearly all poisoned images share with each other but not with most other images.</summary>
    private List<TriggerPixel> Describe(PixelRule rule, int[] rows)
    {
        var poisoned = Sample(rows);
        var background = Sample(_all);
        List<TriggerPixel> pixels = [];
        for (var index = 0; index < _images.Size && pixels.Count < MaxDescribedPixels; index++)
        {
            _pulse();
            var values = Array.ConvertAll(poisoned, row => _images.Pixels(row)[index]);
            Array.Sort(values);
            var bin = values[values.Length / 2] >> rule.Shift;
            var isShared =
                values.Count(value => value >> rule.Shift == bin) >= 0.8 * values.Length
                && background.Count(row => _images.Pixels(row)[index] >> rule.Shift == bin)
                    < 0.5 * background.Length;
            if (isShared || rule.Terms.Contains((index, bin)))
                pixels.Add(
                    new TriggerPixel(
                        index / _images.Channels / _images.Width,
                        index / _images.Channels % _images.Width,
                        index % _images.Channels,
                        values[values.Length / 2]
                    )
                );
        }
        return pixels;

        static int[] Sample(int[] rows) =>
            [.. rows.Where((_, i) => i % ((rows.Length / DescribedRows) + 1) == 0)];
    }
}
