using System.Diagnostics;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Tests.Datasets.Fuzzing;

/// <summary>
/// Fuzzes the import and prediction readers with malformed text files, workbooks and JSON. Each input must be read or rejected with a clear
/// message, quickly and without leftovers.
/// </summary>
internal sealed class TableFuzz(ulong seed, Action<string> say) : IDisposable
{
    // What caches and compiled code take doesn't depend on the number of cases.
    private const long MemorySlack = 16 << 20;

    private static readonly TimeSpan MostProcessorTime = TimeSpan.FromSeconds(2);

    private readonly string _path = Path.GetTempFileName();

    /// <summary>The number of cases read successfully. The rest were rejected.</summary>
    public long Read { get; private set; }

    /// <summary>Runs the cases; returns the first failure, or null.</summary>
    public string? Run(long cases)
    {
        var memory = 0L;
        var tenth = Math.Max(1, cases / 10);
        for (var number = 0L; number < cases; number++)
        {
            if (Check(number) is { } problem)
                return $"case {number} of seed {seed}: {problem}";
            if (number == tenth)
                memory = GC.GetTotalMemory(forceFullCollection: true);
            if (number % tenth == 0)
                say($"{number:N0} cases, {Read:N0} read");
        }
        var after = GC.GetTotalMemory(forceFullCollection: true);
        return memory > 0 && after > memory + MemorySlack
            ? $"managed memory grew from {memory:N0} to {after:N0} bytes"
            : null;
    }

    public void Dispose() => File.Delete(_path);

    private string? Check(long number)
    {
        var random = new Random((int)((seed * 31) + (ulong)number));
        File.WriteAllBytes(
            _path,
            random.Next(5) == 0 ? ForeignFuzzCase.Write(random) : TableFuzzCase.Write(random)
        );
        var before = Environment.CpuUsage.TotalTime;
        try
        {
            Import(random);
            Predict(random);
            Read++;
        }
        catch (InvalidInputException e) when (e.Message.Length is > 20 and < 4000)
        {
            // A clean rejection.
        }
        catch (Exception e)
        {
            return e.ToString();
        }
        var spent = Environment.CpuUsage.TotalTime - before;
        return spent > MostProcessorTime ? $"it took {spent.TotalSeconds:N1} s" : null;
    }

    private void Import(Random random)
    {
        var options = new DataOptions
        {
            InferenceRows = random.Next(1, 20),
            MaxRecordLength = 4096,
        };
        var request = new DatasetImportRequest
        {
            Name = "d",
            Files = [new DatasetSourceFile("t.csv", _path)],
        };
        try
        {
            Drain(request, options, isWhole: false);
        }
        catch (ReadAgainException)
        {
            Drain(request, options, isWhole: true);
        }
    }

    private static void Drain(DatasetImportRequest request, DataOptions options, bool isWhole)
    {
        using var source = new TextSource(request, options, isWhole);
        foreach (var batch in source.ReadBatches(CancellationToken.None))
            Assert.True(batch.Rows > 0);
        Assert.NotEmpty(source.Reading);
    }

    private void Predict(Random random)
    {
        using var table = new OpenTable(
            new TableRequest { File = new DatasetSourceFile("t.csv", _path) },
            new DataOptions()
        );
        ColumnKind?[] kinds =
        [
            null,
            ColumnKind.Number,
            ColumnKind.Integer,
            ColumnKind.Boolean,
            ColumnKind.Text,
            ColumnKind.Date,
        ];
        TableColumn[] columns =
        [
            .. table.Schema.Select(c => new TableColumn(c.Name, kinds[random.Next(kinds.Length)])),
        ];
        foreach (var batch in table.Read(columns, CancellationToken.None))
            Assert.All(batch.Unread, cell => Assert.InRange(cell.Row, 0, batch.Rows - 1));
    }
}
