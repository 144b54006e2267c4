namespace OrleansMl.Contracts.Serving.Backtests;

/// <summary>What continuous training would have served on a table's rows, compared with simpler ways to serve them.</summary>
public sealed record BacktestResult
{
    /// <summary>
    /// The name of the CSV file with one line per replayed row: its position in the table, its times, its label, the version that served it,
    /// each prediction, and the cause if it was held.
    /// </summary>
    public const string RowsFile = "rows.csv";

    /// <summary>The name of the self-contained HTML file with the plots and tables.</summary>
    public const string PlotFile = "backtest.html";

    /// <summary>The backtest's task, which has the two files.</summary>
    public string TaskId { get; init; } = "";

    /// <summary>The model's name. The model need not exist.</summary>
    public string Model { get; init; } = "";

    /// <summary>The replayed dataset version.</summary>
    public string Dataset { get; init; } = "";

    /// <summary>The columns of the rows that were uploaded for this backtest alone. An erasure that names one of them deletes the task.</summary>
    public IReadOnlyList<string> UploadedColumns
    {
        get => field ?? Array.Empty<string>();
        init;
    }

    /// <summary>Whether continuous training pays, and by how much, in a few sentences.</summary>
    public string Verdict { get; init; } = "";

    /// <summary>The metric of every loss: <c>rmse</c> or <c>log_loss</c>.</summary>
    public required string Metric { get; init; }

    /// <summary>The rows before the start whose labels were known by then. The first version was trained on them.</summary>
    public required long TrainingRows { get; init; }

    /// <summary>The number of cycles that ran.</summary>
    public required int Cycles { get; init; }

    /// <summary>The length of a period.</summary>
    public required double PeriodSeconds { get; init; }

    /// <summary>All replayed rows, from the start to the last prediction.</summary>
    public required BacktestPeriod Total { get; init; }

    /// <summary>The periods that have rows, oldest first; at most 400.</summary>
    public required IReadOnlyList<BacktestPeriod> Periods { get; init; }

    /// <summary>What the cycles decided, oldest first. Beyond 1,000 events, the oldest promotions and rejections are left out first.</summary>
    public required IReadOnlyList<BacktestEvent> Events { get; init; }

    /// <summary>Remarks on the table and the replay, such as rows that were left out.</summary>
    public IReadOnlyList<string> Notes
    {
        get => field ?? Array.Empty<string>();
        init;
    }
}
