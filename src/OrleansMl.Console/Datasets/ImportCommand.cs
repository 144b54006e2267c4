using OrleansMl.Console.ActionForms;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;

namespace OrleansMl.Console.Datasets;

/// <summary>Writes the command for what the import page offers.</summary>
internal static class ImportCommand
{
    public static ShellCommand Of(ImportSpec import)
    {
        var options = import.Options;
        var table = import.Options.Table;
        var command = new ShellCommand($"oml dataset {(options.Append ? "append" : "import")}")
            .Add(import.Dataset)
            .AddFiles(import.Files.Select(file => file.Name))
            .Repeat(
                "--column",
                options.ColumnKinds?.Select(column =>
                    $"{column.Key}={column.Value.ToString().ToLowerInvariant()}"
                )
            )
            .Option("--encoding", table?.Encoding)
            .Option("--separator", table?.Separator)
            .Option("--decimal-mark", table?.DecimalMark)
            .Option("--date-order", table?.DateOrder)
            .Option("--last-year", table?.LastYear)
            .Option("--header", table?.Header)
            .Option("--skip-lines", table?.SkipLines)
            .Repeat("--missing", table?.Missing)
            .Option("--keep-words", table?.KeepWords)
            .Option("--sheet", table?.Sheet)
            .Option("--class-names", string.Join(',', options.ClassNames ?? []))
            .Option("--time", options.Splits?.Time)
            .Option("--group", options.Splits?.Group);
        foreach (var (column, action) in options.PersonalColumns?.ToList() ?? [])
            command.Option($"--{PersonalDataPlan.Verb(action)}", column);
        return command;
    }
}
