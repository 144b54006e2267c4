namespace OrleansMl.Devices;

/// <summary>The two ways in which an app stops long work: cancellation, and withdrawing its permission to train.</summary>
internal readonly record struct Interruption(Func<bool>? MayContinue, CancellationToken Token)
{
    public Interruption(CancellationToken token)
        : this(null, token) { }

    /// <exception cref="OperationCanceledException">The work must stop. If <see cref="Token"/> is not cancelled, the app has paused it.</exception>
    public void Check()
    {
        Token.ThrowIfCancellationRequested();
        if (MayContinue?.Invoke() is false)
            throw new OperationCanceledException("The app does not allow training now.");
    }
}
