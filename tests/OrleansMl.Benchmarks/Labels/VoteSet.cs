using System.Globalization;
using OrleansMl.Labeling.Models;

namespace OrleansMl.Benchmarks.Labels;

/// <summary>The votes of labeling functions, with the true labels.</summary>
internal sealed record VoteSet(string Name, short[] Truth, short[][] Votes)
{
    private const int SyntheticFunctions = 10;

    public int Classes { get; } = Truth.Max() + 1;

    public VoteMatrix Matrix => new(Truth.Length, Classes, Votes);

    /// <summary>Reads a CSV file with the true class first, then one column per function that is empty where it abstains.</summary>
    public static VoteSet Read(string name, string path)
    {
        var rows = File.ReadLines(path)
            .Skip(1)
            .Select(line =>
                Array.ConvertAll(line.Split(','), cell =>
                    cell == ""
                        ? VoteMatrix.Abstain
                        : short.Parse(cell, CultureInfo.InvariantCulture)
                )
            )
            .ToArray();
        short[][] columns =
        [
            .. rows[0].Select((_, column) => Array.ConvertAll(rows, row => row[column])),
        ];
        return new VoteSet(name, columns[0], columns[1..]);
    }

    /// <summary>Draws functions that are independent within a class.</summary>
    /// <param name="rows">The number of rows.</param>
    /// <param name="positives">The fraction of positive rows.</param>
    /// <param name="oneClassEach">Whether each function votes for one class only, as keyword rules do.</param>
    public static VoteSet Draw(int rows, double positives, bool oneClassEach)
    {
        var random = new Random(1);
        short[] truth =
        [
            .. Enumerable
                .Range(0, rows)
                .Select(_ => (short)(random.NextDouble() < positives ? 1 : 0)),
        ];
        return new VoteSet(
            FormattableString.Invariant(
                $"{positives:0%} positives, {(oneClassEach ? "one-class" : "two-class")} functions"
            ),
            truth,
            [.. Enumerable.Range(0, SyntheticFunctions).Select(DrawFunction)]
        );

        short[] DrawFunction(int function)
        {
            var (coverage, accuracy) = (
                0.1 + (0.4 * random.NextDouble()),
                0.6 + (0.35 * random.NextDouble())
            );
            return Array.ConvertAll(truth, label =>
            {
                var vote = (short)(random.NextDouble() < accuracy ? label : 1 - label);
                var abstains =
                    random.NextDouble() > coverage || (oneClassEach && vote != function % 2);
                return abstains ? VoteMatrix.Abstain : vote;
            });
        }
    }

    /// <summary>Returns the accuracy of class scores on some rows, in percent. A tie of n classes that includes the true one counts 1/n.</summary>
    public double Accuracy(float[] scores, IEnumerable<int> rows) =>
        100
        * rows.Average(row =>
        {
            var own = scores[(row * Classes)..((row + 1) * Classes)];
            var highest = own.Max();
            return own[Truth[row]] == highest ? 1.0 / own.Count(score => score == highest) : 0;
        });

    /// <summary>Counts each row's votes per class: a plain majority vote.</summary>
    public float[] CountVotes()
    {
        var counts = new float[Truth.Length * Classes];
        foreach (
            var (row, vote) in Votes
                .SelectMany(column => column.Index())
                .Where(cell => cell.Item >= 0)
        )
            counts[(row * Classes) + vote]++;
        return counts;
    }

    /// <summary>Writes the true class and the votes, with -1 for an abstention.</summary>
    public void Write(string path) =>
        File.WriteAllLines(
            path,
            Truth.Select(
                (label, row) => string.Join(',', Votes.Select(column => column[row]).Prepend(label))
            )
        );
}
