namespace OrleansMl.Cli.Operations;

/// <summary>The report of <c>oml doctor --gpu</c>, which is meant to be published.</summary>
internal static class GpuDoctorReport
{
    public const string DefaultFile = "oml-gpu-report.md";

    /// <summary>Writes the report, or says why it cannot.</summary>
    public static async Task<bool> TryWriteAsync(
        CliSession session,
        string path,
        IEnumerable<NodeCheck> checks
    )
    {
        var home = session.Environment.Variable("HOME")
            ?? session.Environment.Variable("USERPROFILE");
        string[] lines =
        [
            "# oml doctor --gpu",
            "",
            "| result | check | details |",
            "|---|---|---|",
            .. checks
                .Where(check => check.IsInReport == true)
                .Select(check =>
                    $"| {check.Status()} | {check.Name} | {ToCell(check.Detail, home)} |"
                ),
            "",
            "The test models are tiny, so their speeds compare nodes and do not predict those of real models. Training's speed includes the device's warm-up.",
        ];

        try
        {
            await File.WriteAllLinesAsync(path, lines, session.Stopping);
            session.Note($"Wrote {path}, which you can attach to an issue.");
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            session.Note(
                $"error: the report cannot be written: {e.Message} Choose another file with --report."
            );
            return false;
        }
    }

    // A path below the home folder would reveal the user's name.
    private static string ToCell(string text, string? home) =>
        (
            home is { Length: > 1 } ? text.Replace(home, "~", StringComparison.Ordinal) : text
        ).Replace("|", "\\|", StringComparison.Ordinal);
}
