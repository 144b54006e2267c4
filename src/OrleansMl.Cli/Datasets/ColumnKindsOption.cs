using System.CommandLine;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Cli.Datasets;

/// <summary>The option <c>--column</c> of the commands that import a file.</summary>
internal static class ColumnKindsOption
{
    public static Option<string[]> AddTo(Command command) =>
        command.Option<string[]>(
            "--column NAME=KIND",
            "Override the data type that is inferred for a column, for example --column zip=text. Use --column photo=image for a column of image paths."
        );

    public static Dictionary<string, ColumnKind>? Parse(string[] columns)
    {
        if (columns.Length == 0)
            return null;
        var kinds = new Dictionary<string, ColumnKind>();
        foreach (var column in columns)
        {
            var equals = column.LastIndexOf('=');
            if (
                equals < 1
                || !Enum.TryParse<ColumnKind>(column[(equals + 1)..], true, out var kind)
                || !Enum.IsDefined(kind)
            )
                throw new InvalidInputException(
                    $"--column: expected NAME=KIND, where KIND is one of {string.Join(", ", Enum.GetNames<ColumnKind>().Select(k => k.ToLowerInvariant()))}, got '{column}'."
                );
            kinds[column[..equals]] = kind;
        }
        return kinds;
    }
}
