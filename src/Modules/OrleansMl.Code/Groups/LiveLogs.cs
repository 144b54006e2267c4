using OrleansMl.Code.Running;
using OrleansMl.Core.Code;

namespace OrleansMl.Code.Groups;

/// <summary>The logs of the attempts whose rank 0 runs on this silo.</summary>
internal sealed class LiveLogs(CodeOptions options, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Task, int Attempt), CodeLog> _logs = [];
    private TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public CodeLog Open(string task, int attempt)
    {
        lock (_lock)
        {
            _opened.SetResult();
            _opened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var log = new CodeLog(options.MaxLogBytes);
            _logs[(task, attempt)] = log;
            return log;
        }
    }

    public void Close(string task, int attempt)
    {
        lock (_lock)
            _logs.Remove((task, attempt));
    }

    /// <summary>Reads the text after a position, optionally waiting a few seconds for it. A reader may arrive just before the attempt opens its log.</summary>
    public async Task<WorkerUpdate?> ReadAsync(
        string task,
        int attempt,
        int offset,
        bool wait,
        CancellationToken cancellationToken
    )
    {
        var timeout = wait
            ? Task.Delay(GuestWorkers.PollPeriod, time, cancellationToken)
            : Task.CompletedTask;
        while (true)
        {
            CodeLog? log;
            Task change;
            lock (_lock)
            {
                log = _logs.GetValueOrDefault((task, attempt));
                change = log?.WaitAsync(offset) ?? _opened.Task;
            }

            await Task.WhenAny(change, timeout);
            if (log?.Read(offset) is var (text, next))
                return new WorkerUpdate(text, next);
            if (timeout.IsCompleted)
                return null;
        }
    }
}
