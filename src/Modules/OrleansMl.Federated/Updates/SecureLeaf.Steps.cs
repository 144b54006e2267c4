using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Updates;

/// <summary>Step persistence and deadlines.</summary>
internal sealed partial class SecureLeaf
{
    private Task<SecureServer> LoadAsync()
    {
        if (_loading is null or { IsCompleted: true, IsCompletedSuccessfully: false })
            _loading = RestoreAsync();
        return _loading;

        async Task<SecureServer> RestoreAsync()
        {
            var (known, closed) = await ReadAsync();
            var server = await _threads.RunAsync(
                known.Count > 0 ? FoldingService.MinElements : 0,
                () => SecureServer.Restore(_group, known, closed, proofs: _proofs)
            );
            Moved(server);
            return server;
        }
    }

    /// <summary>Closes the step in storage first, then in memory, including all messages that any activation accepted before the close.</summary>
    private async Task CloseAsync(SecureServer server, SecureStep step)
    {
        await _messages.CloseStepAsync(
            _form.Plan.Job,
            _form.Plan.Round,
            _leaf,
            (int)step,
            CancellationToken.None
        );
        var (known, closed) = await ReadAsync();
        server.CatchUp(known, closed);
        LogStepEnded(_logger, _group.Name, step, server.Count(step), server.Failure ?? "");
        Moved(server);
    }

    private async Task<(
        List<(SecureStep, long, ReadOnlyMemory<byte>)> Known,
        int Closed
    )> ReadAsync()
    {
        var job = _form.Plan.Job;
        var round = _form.Plan.Round;
        var stored = await _messages.ReadAsync(job, round, _leaf, CancellationToken.None);
        var known = stored
            .Messages.Select(static message =>
                ((SecureStep)message.Step, message.Device, message.Content)
            )
            .ToList();
        // Fence the ledger before revealing which devices sent updates.
        if (stored.Closed >= (int)SecureStep.Update)
            await _ledger.FenceAsync(job, round, _leaf, CancellationToken.None);
        await foreach (
            var row in _ledger.ReadAsync(job, round, _leaf, withData: false, CancellationToken.None)
        )
            known.Add((SecureStep.Update, row.Device, default));
        return (known, _group.Steps.Count(step => (int)step <= stored.Closed));
    }

    private void Moved(SecureServer server)
    {
        _since = _time.GetTimestamp();
        _stragglers = null;

        // Withdrawn updates show only once their step has closed, and may have left too few.
        if (server.Open is > SecureStep.Update and var open && !MayUnmask(server))
            _failure ??= $"{DescribeUnfinished(server, open)} No updates were revealed.";

        var moved = _moved;
        _moved = NewSignal();
        moved.SetResult();
        if (server.Open is null || _failure is not null)
            _over.TrySetResult();
    }

    private bool MayClose(SecureServer server, SecureStep step)
    {
        if (server.IsComplete(step))
            return true;

        _stragglers ??= StragglerWait.For(step, _group, _form.Plan, server.Count(SecureStep.Keys));
        return _stragglers.IsOver(
            server.Count(step),
            _time.GetElapsedTime(_since),
            _form.Plan.Deadline - _time.GetUtcNow()
        );
    }
}
