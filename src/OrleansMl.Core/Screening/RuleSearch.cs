namespace OrleansMl.Core.Screening;

/// <summary>Greedily finds the pixel rule that best separates suspects from other rows, by the likelihood ratio of their contingency table.</summary>
/// <param name="images">The images.</param>
/// <param name="suspects">The rows that the rule should match.</param>
/// <param name="others">The rows that it should not match.</param>
/// <param name="minRows">The number of suspects that it must match.</param>
internal sealed class RuleSearch(LabeledImages images, int[] suspects, int[] others, int minRows)
{
    private const int MaxTerms = 6;
    private const int MaxCountedRows = 3_000;
    private const int Values = 256;

    /// <summary>Positions are counted in blocks, which bounds the memory for large images.</summary>
    private const int Block = 1_024;

    /// <summary>About the log of the number of candidate terms, so that chance alone adds none.</summary>
    private const double MinGain = 12;

    /// <summary>Returns the best rule; it has no terms if nothing separates the rows.</summary>
    public PixelRule Find(int shift, Action pulse)
    {
        var rule = new PixelRule(shift, []);
        var matched = suspects;
        var mistaken = others;
        while (
            rule.Terms.Count < MaxTerms && FindBestTerm(matched, mistaken, shift, pulse) is { } term
        )
        {
            var next = new PixelRule(shift, [term]);
            var fewer = next.Filter(images, matched);
            var fewerMistaken = next.Filter(images, mistaken);
            if (
                Evidence(fewer.Length, fewerMistaken.Length)
                < Evidence(matched.Length, mistaken.Length) + MinGain
            )
                break;

            rule = rule with { Terms = [.. rule.Terms, term] };
            matched = fewer;
            mistaken = fewerMistaken;
        }

        // An early term may be no part of the trigger, and would then hide some poisoned rows.
        foreach (var term in rule.Terms.SkipLast(1))
        {
            var shorter = rule with { Terms = [.. rule.Terms.Where(other => other != term)] };
            if (Evidence(shorter) >= Evidence(rule))
                rule = shorter;
        }
        return rule;
    }

    private (int Index, int Bin)? FindBestTerm(
        int[] matched,
        int[] mistaken,
        int shift,
        Action pulse
    )
    {
        (int, int)? best = null;
        var max = 0.0;
        for (var start = 0; start < images.Size; start += Block)
        {
            pulse();
            var (hits, hitWeight) = Count(matched, start, shift);
            var (misses, missWeight) = Count(mistaken, start, shift);
            for (var cell = 0; cell < hits.Length; cell++)
            {
                if (hits[cell] * hitWeight < minRows)
                    continue;

                var evidence = Evidence(hits[cell] * hitWeight, misses[cell] * missWeight);
                if (evidence > max)
                {
                    max = evidence;
                    best = (start + (cell / Values), cell % Values);
                }
            }
        }
        return best;
    }

    /// <summary>Counts each value at each position of a block in a sample of the rows. Returns the counts, and the rows that each stands for.</summary>
    private (ushort[] Counts, double Weight) Count(int[] rows, int start, int shift)
    {
        var length = Math.Min(Block, images.Size - start);
        var counts = new ushort[length * Values];
        var sampled = Math.Min(rows.Length, MaxCountedRows);
        for (var i = 0; i < sampled; i++)
        {
            var pixels = images.Pixels(rows[(long)i * rows.Length / sampled]).Slice(start, length);
            for (var index = 0; index < pixels.Length; index++)
                counts[(index * Values) + (pixels[index] >> shift)]++;
        }
        return (counts, (double)rows.Length / Math.Max(1, sampled));
    }

    private double Evidence(PixelRule rule) =>
        Evidence(rule.Filter(images, suspects).Length, rule.Filter(images, others).Length);

    private double Evidence(double hits, double misses) =>
        hits * others.Length <= misses * suspects.Length
            ? 0
            : LogLikelihood(hits, misses)
                + LogLikelihood(suspects.Length - hits, others.Length - misses)
                - LogLikelihood(suspects.Length, others.Length);

    private static double LogLikelihood(double a, double b) =>
        a <= 0 || b <= 0 ? 0 : (a * Math.Log(a / (a + b))) + (b * Math.Log(b / (a + b)));
}
