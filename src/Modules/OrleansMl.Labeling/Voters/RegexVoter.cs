using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Labeling.Documents;

namespace OrleansMl.Labeling.Voters;

/// <summary>Votes if a regular expression matches a text.</summary>
internal sealed class RegexVoter(LabelingFunctionDocument function, short vote, TimeProvider time)
    : Voter
{
    // A limit for single rows would let a slow pattern run for days on a large dataset.
    private const int RowsPerLimit = 1_000;

    private static readonly TimeSpan DefaultLimit = TimeSpan.FromSeconds(5);

    private readonly Regex _regex = Compile(function);

    /// <summary>Checks the pattern without compiling it.</summary>
    /// <exception cref="InvalidInputException">It is invalid.</exception>
    public static void Check(LabelingFunctionDocument function)
    {
        try
        {
            _ = new Regex(function.Regex!, RegexOptions.CultureInvariant, DefaultLimit);
        }
        catch (RegexParseException error)
        {
            throw new InvalidInputException($"regex: {error.Message}", error);
        }
    }

    public override int Vote(
        IReadOnlyList<ColumnBatch> columns,
        Span<short> votes,
        CancellationToken cancellationToken
    )
    {
        var texts = columns[0].Texts!;
        var started = 0L;
        for (var row = 0; row < votes.Length; row++)
        {
            if (row % RowsPerLimit == 0)
            {
                cancellationToken.ThrowIfCancellationRequested();
                started = time.GetTimestamp();
            }

            votes[row] = texts[row] is { } text && Matches(text) ? vote : LabelClasses.None;
            if (time.GetElapsedTime(started) > _regex.MatchTimeout)
                throw new InvalidInputException(DescribeTimeout());
        }
        return 0;
    }

    // The engine without backtracking takes linear time on any text, but supports neither lookarounds nor backreferences.
    private static Regex Compile(LabelingFunctionDocument function)
    {
        var options =
            RegexOptions.CultureInvariant
            | (function.CaseSensitive == true ? RegexOptions.None : RegexOptions.IgnoreCase);
        var limit = function.Timeout ?? DefaultLimit;
        try
        {
            return new Regex(function.Regex!, options | RegexOptions.NonBacktracking, limit);
        }
        catch (NotSupportedException)
        {
            return new Regex(function.Regex!, options | RegexOptions.Compiled, limit);
        }
    }

    private bool Matches(string text)
    {
        try
        {
            return _regex.IsMatch(text);
        }
        catch (RegexMatchTimeoutException error)
        {
            throw new InvalidInputException(DescribeTimeout(), error);
        }
    }

    private string DescribeTimeout() =>
        $"The regular expression exceeded its time limit of {_regex.MatchTimeout.TotalSeconds} s for {RowsPerLimit:N0} rows. Remove nested repetition, lookarounds or backreferences from the pattern, or raise 'timeout'.";
}
