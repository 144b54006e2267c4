using OrleansMl.Contracts.Labeling;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;

namespace OrleansMl.Labeling.Votes;

/// <summary>Measures coverage, overlaps, conflicts and accuracy of labeling functions.</summary>
public sealed class VoteStatistics
{
    private readonly Agreement[] _rows;
    private readonly short[] _known;
    private readonly byte[] _splits;
    private readonly IReadOnlyList<string> _classes;

    /// <summary>Finds the rows on which functions overlap or conflict.</summary>
    /// <param name="votes">One array per function, with a class index or -1 for each row.</param>
    /// <param name="known">Each row's label from people, or -1.</param>
    /// <param name="splits">Each row's split.</param>
    /// <param name="classes">The class names.</param>
    public VoteStatistics(
        IEnumerable<short[]> votes,
        short[] known,
        byte[] splits,
        IReadOnlyList<string> classes
    )
    {
        _known = known;
        _splits = splits;
        _classes = classes;
        _rows = new Agreement[known.Length];

        var firstVotes = new short[known.Length];
        foreach (var column in votes)
        {
            for (var row = 0; row < column.Length; row++)
            {
                if (column[row] < 0)
                    continue;

                if (_rows[row] is Agreement.NoVote)
                {
                    _rows[row] = Agreement.OneVote;
                    firstVotes[row] = column[row];
                }
                else if (_rows[row] is not Agreement.Conflict)
                    _rows[row] =
                        column[row] == firstVotes[row] ? Agreement.Overlap : Agreement.Conflict;
            }
        }
    }

    private enum Agreement : byte
    {
        NoVote,
        OneVote,
        Overlap,
        Conflict,
    }

    /// <summary>The number of rows with at least one vote.</summary>
    public int CoveredRows => _rows.Count(row => row is not Agreement.NoVote);

    /// <summary>Analyzes one of the functions. The examples have no values yet.</summary>
    public FunctionAnalysis Analyze(LabelingFunction function, short[] votes, int examples)
    {
        var count = 0;
        var overlaps = 0;
        var conflicts = 0;
        var correct = 0;
        var incorrect = 0;
        var isVoted = new bool[_classes.Count];
        for (var row = 0; row < votes.Length; row++)
        {
            if (votes[row] < 0)
                continue;

            count++;
            isVoted[votes[row]] = true;
            overlaps += _rows[row] is Agreement.OneVote ? 0 : 1;
            conflicts += _rows[row] is Agreement.Conflict ? 1 : 0;
            correct += _known[row] == votes[row] ? 1 : 0;
            incorrect += IsIncorrect(votes, row) ? 1 : 0;
        }

        var labeled = correct + incorrect;
        return new FunctionAnalysis
        {
            Name = function.Name,
            Id = function.Id,
            Classes = [.. _classes.Where((_, i) => isVoted[i])],
            Votes = count,
            Coverage = (double)count / votes.Length,
            Overlaps = (double)overlaps / votes.Length,
            Conflicts = (double)conflicts / votes.Length,
            Correct = correct,
            Incorrect = incorrect,
            Accuracy = labeled == 0 ? null : (double)correct / labeled,
            AccuracyInterval =
                labeled == 0 ? null : WilsonInterval.Of((double)correct / labeled, labeled),
            Examples = FindExamples(votes, examples),
        };
    }

    private bool IsIncorrect(short[] votes, int row) =>
        _known[row] >= 0 && _known[row] != votes[row];

    // Functions that were corrected to match the labels of test rows would inflate the test metrics.
    private bool ShowsLabel(int row) => _known[row] >= 0 && _splits[row] != DatasetSplits.Test;

    private List<VoteExample> FindExamples(short[] votes, int count)
    {
        var voted = Enumerable.Range(0, votes.Length).Where(row => votes[row] >= 0);
        return
        [
            .. voted
                .Where(row => ShowsLabel(row) && IsIncorrect(votes, row))
                .Concat(voted.Where(row => _rows[row] is Agreement.Conflict))
                .Concat(voted)
                .Distinct()
                .Take(count)
                .Select(row => new VoteExample
                {
                    Row = row,
                    Vote = _classes[votes[row]],
                    Label = ShowsLabel(row) ? _classes[_known[row]] : null,
                    IsConflict = _rows[row] is Agreement.Conflict,
                }),
        ];
    }
}
