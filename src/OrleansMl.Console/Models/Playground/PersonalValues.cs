using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;

namespace OrleansMl.Console.Models.Playground;

/// <summary>Recognizes personal data by a column's name and values, because a joined or derived dataset does not list its personal columns.</summary>
internal static class PersonalValues
{
    private const int MaxValues = 200;

    public static bool AreIn(string column, IEnumerable<string> values)
    {
        string?[] sample = [.. values.Take(MaxValues)];
        var screen = new ColumnScreen(
            new() { Name = column, Kind = ColumnKind.Text },
            checksAllRows: true
        );
        screen.Add(new ColumnBatch { Texts = sample }, sample.Length);
        return screen.Conclude() is not null;
    }
}
