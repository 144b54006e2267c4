using System.Globalization;
using System.Text.RegularExpressions;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets.Parts;

/// <summary>Joins the notes of an import's parts. Notes that differ only in their counts are added up, and one that some parts lack names its files.</summary>
internal sealed partial class PartNotes
{
    private const int MaxNotes = 40;
    private const string Warning = "warning: ";

    private readonly OrderedDictionary<string, Entry> _notes = [];
    private int _files;

    [GeneratedRegex(
        @"(?<=^|\s)[0-9][0-9,]{0,20}(?= (rows|values|cells|missing|times)\b)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1_000
    )]
    private static partial Regex Counts { get; }

    public void Add(IReadOnlyList<DatasetSourceFile> files, IEnumerable<string> notes)
    {
        _files += files.Count;
        foreach (var note in notes)
        {
            var key = Counts.Replace(note, "#");
            long[] counts =
            [
                .. Counts
                    .Matches(note)
                    .Select(count =>
                        long.Parse(
                            count.Value,
                            NumberStyles.AllowThousands,
                            CultureInfo.InvariantCulture
                        )
                    ),
            ];
            _notes[key] =
                _notes.TryGetValue(key, out var known) && known.Counts.Length == counts.Length
                    ? known with
                    {
                        Files = known.Files + files.Count,
                        Counts = [.. known.Counts.Zip(counts, (a, b) => a + b)],
                    }
                    : new(note, files[0].Name, files.Count, counts)
                    {
                        NamesFile = files.Any(file =>
                            note.Contains($"{file.Name}: ", StringComparison.Ordinal)
                        ),
                    };
        }
    }

    public List<string> ToSentences()
    {
        var kept = _notes
            .Values.OrderByDescending(note =>
                note.Text.StartsWith(Warning, StringComparison.Ordinal)
            )
            .Take(MaxNotes)
            .ToHashSet();
        List<string> sentences = [.. _notes.Values.Where(kept.Contains).Select(Describe)];
        if (_notes.Count > MaxNotes)
            sentences.Add(
                $"{Plurals.Count(_notes.Count - MaxNotes, "more note")} about single files are not shown"
            );
        return sentences;
    }

    private string Describe(Entry note)
    {
        var next = 0;
        var text = Counts.Replace(note.Text, _ =>
            note.Counts[next++].ToString("N0", CultureInfo.InvariantCulture)
        );
        if (note.Files == _files || note.NamesFile)
            return text;

        return note.Files == 1
            ? $"{text} (in {note.FirstFile})"
            : $"{text} (in {Plurals.Count(note.Files, "file")}, from {note.FirstFile} on)";
    }

    private sealed record Entry(string Text, string FirstFile, int Files, long[] Counts)
    {
        public bool NamesFile { get; init; }
    }
}
