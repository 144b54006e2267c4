using System.Text.RegularExpressions;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Scoring;

namespace OrleansMl.Cli.Serving;

/// <summary>Counts the unseen categories in the notes of predictions, and summarizes them as a scoring job does.</summary>
internal sealed partial class UnseenCategoryCounter
{
    private JobNotes? _notes;

    /// <summary>The first distinct unseen categories, with their row counts.</summary>
    public IReadOnlyList<UnseenCategory> Categories => _notes?.Unseen ?? [];

    /// <summary>The summary; empty if there were no unseen categories.</summary>
    public IEnumerable<string> Sentences() => RowNotes.Sentences(_notes);

    /// <summary>Adds one note, or several that are separated by semicolons.</summary>
    public void Add(string notes)
    {
        foreach (var groups in Description().Matches(notes).Select(match => match.Groups))
        {
            var category = new UnseenCategory
            {
                Column = groups["column"].Value,
                Value = groups["value"].Value,
                Rows = 1,
            };
            _notes = RowNotes.Join(_notes, new JobNotes { UnseenValues = 1, Unseen = [category] });
        }
    }

    [GeneratedRegex(
        "(?:^|; )training never saw '(?<value>.*?)' in '(?<column>.*?)'(?=; |$)",
        RegexOptions.Singleline | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 5_000
    )]
    private static partial Regex Description();
}
