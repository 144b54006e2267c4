namespace OrleansMl.Cases.Tests.Datasets;

public sealed class InboxTests(CasesSilo silo)
{
    private static readonly string[] Day = File.ReadAllLines(CasesSilo.File("edges/day-whole.csv"));
    private static readonly string Whole = $"{string.Join('\n', Day)}\n";

    private int _writes;

    [Theory]
    [InlineData("line", 0, "day.csv has grown since its last import and was read from line 42")]
    [InlineData(
        "no-newline",
        1,
        "day.csv has grown since its last import and was read from line 42"
    )]
    [InlineData("in-value", 2, "line 41 of day.csv was incomplete")]
    [InlineData("in-row", 7, "day.csv has grown since its last import and was read from line 41")]
    public async Task A_file_that_grew_contributes_only_its_new_rows(
        string name,
        int missingBytes,
        string note
    )
    {
        name = await SetFlowAsync(name);
        var firstPart = Day.Take(41).Sum(line => line.Length + 1) - missingBytes;

        (await RunAsync(name, Whole[..firstPart])).Done();
        var second = await RunAsync(name, Whole);
        var third = await RunAsync(name, Whole);

        Assert.Contains(note, second.Done().Out);
        Assert.Contains("no new files", third.Done().Out);
        Assert.Equal(Day.Skip(1).Select(Numbers), (await ExportAsync(name)).Select(Numbers));

        static double[] Numbers(string line) => [.. line.Split(',').Select(double.Parse)];
    }

    [Fact]
    public async Task A_rewritten_file_is_blocked_unless_its_rows_are_other_ones()
    {
        var name = await SetFlowAsync("rewritten");
        (await RunAsync(name, string.Join('\n', Day[..21]))).Done();

        var repeating = await RunAsync(name, string.Join('\n', [Day[0], .. Day[2..31]]));
        var other = await RunAsync(name, string.Join('\n', [Day[0], .. Day[21..]]));

        Assert.Contains(
            "day.csv was rewritten, not extended: 19 of its 29 rows",
            repeating.Ended(1).Out
        );
        Assert.Contains(
            "day.csv has changed since its last import and was read again in full",
            other.Done().Out
        );
        Assert.Equal(60, (await ExportAsync(name)).Length);
    }

    [Fact]
    public async Task Json_lines_and_quoted_line_breaks_grow_too()
    {
        var json = await SetFlowAsync("json");
        (await RunAsync(json, "{\"a\":1}\n{\"a\":2}\n{\"a\":")).Done();
        (await RunAsync(json, "{\"a\":1}\n{\"a\":2}\n{\"a\":3}\n")).Done();
        Assert.Equal(["1", "2", "3"], await ExportAsync(json));

        var quoted = await SetFlowAsync("quoted");
        (await RunAsync(quoted, "id,note\r\n1,\"a\r\nb\"\r\n2,\"c\r\n")).Done();
        (await RunAsync(quoted, "id,note\r\n1,\"a\r\nb\"\r\n2,\"c\r\nd\"\r\n3,e\r\n")).Done();
        Assert.Equal(["1,\"a", "b\"", "2,\"c", "d\"", "3,\"e\""], await ExportAsync(quoted));
    }

    private async Task<string> SetFlowAsync(string suffix)
    {
        var name = $"inbox-{suffix}";
        var flow = await File.ReadAllTextAsync(
            CasesSilo.File("edges/inbox.yaml"),
            TestContext.Current.CancellationToken
        );
        Directory.CreateDirectory(silo.Scratch(name));
        await File.WriteAllTextAsync(
            silo.Scratch($"{name}.yaml"),
            flow.Replace("inbox/", $"{name}/").Replace("dataset: day", $"dataset: {name}"),
            TestContext.Current.CancellationToken
        );
        (await silo.Oml("flow", "create", name, silo.Scratch($"{name}.yaml"))).Done();
        return name;
    }

    private async Task<OmlRun> RunAsync(string name, string content)
    {
        var path = silo.Scratch($"{name}/day.csv");
        await File.WriteAllTextAsync(path, content, TestContext.Current.CancellationToken);
        // An import waits for a file that was just written to.
        File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch.AddDays(++_writes));
        return await silo.Oml("flow", "run", name);
    }

    private async Task<string[]> ExportAsync(string name)
    {
        var path = silo.Scratch($"{name}.csv");
        (await silo.Oml("dataset", "export", name, path)).Done();
        return (await File.ReadAllLinesAsync(path, TestContext.Current.CancellationToken))[1..];
    }
}
