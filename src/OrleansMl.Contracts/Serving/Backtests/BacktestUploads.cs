using System.Text.RegularExpressions;

namespace OrleansMl.Contracts.Serving.Backtests;

/// <summary>Names the datasets in which a client uploads rows for one backtest. The cluster deletes them when that has ended.</summary>
internal static partial class BacktestUploads
{
    private const int MaxModelLength = 48;

    /// <summary>Returns an unused name. It begins like the model's, and so belongs to the same project.</summary>
    public static string NewName(string model) =>
        $"{model[..Math.Min(model.Length, MaxModelLength)]}-backtest-{Guid.NewGuid():N}";

    public static bool IsUpload(string dataset) => Suffix().IsMatch(dataset);

    [GeneratedRegex("-backtest-[0-9a-f]{32}$", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Suffix();
}
