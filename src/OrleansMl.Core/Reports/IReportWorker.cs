namespace OrleansMl.Core.Reports;

/// <summary>Runs analyses in a worker process, which has LibTorch, LightGBM and the version's weights.</summary>
public interface IReportWorker
{
    /// <summary>Runs one analysis on a compute slot and blocks until it ends. Each call starts a process, so combine related work.</summary>
    /// <param name="analysis">The name under which the worker lists it.</param>
    /// <param name="request">Its input, sent as JSON. It may contain <see cref="ReportRows"/>.</param>
    TResult Run<TRequest, TResult>(string analysis, TRequest request);
}
