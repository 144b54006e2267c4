using System.Globalization;
using Microsoft.Extensions.Logging;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>Finds a class's version: the newest approved one that was trained on the class, or else the newest approved one that fits it.</summary>
internal sealed partial class VersionSelector(
    IClusterCalls cluster,
    string model,
    string rowClass,
    InferenceCallOptions options,
    ILogger logger
)
{
    // Below Orleans' response timeout, since predictions are made in grain calls.
    public static readonly TimeSpan TrainingWait = TimeSpan.FromSeconds(25);

    private int _logged;

    /// <summary>Returns the model's training in this process, or null.</summary>
    public Func<Task?>? FindTraining { get; init; }

    /// <summary>Whether the caller has declared no version of its label, so that it gets the newest one of its class.</summary>
    public bool FollowsLabel { get; init; }

    /// <summary>Selects a version. If none fits while this process trains one, waits for it: a silo gets grains before it has trained.</summary>
    public async Task<SelectedVersion<T>> SelectOrWaitAsync<T>(
        Func<ModelDescription, T> bind,
        CancellationToken cancellationToken
    )
    {
        var before = FindTraining?.Invoke();
        try
        {
            return await SelectAsync(bind, cancellationToken);
        }
        catch (InvalidInputException) when ((FindTraining?.Invoke() ?? before) is { } training)
        {
            await training
                .WaitAsync(options.Timeout ?? TrainingWait, TimeProvider.System, cancellationToken)
                .ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing
                        | ConfigureAwaitOptions.ContinueOnCapturedContext
                );
            cancellationToken.ThrowIfCancellationRequested();
            return await SelectAsync(bind, cancellationToken);
        }
    }

    /// <param name="bind">Throws <see cref="InvalidInputException"/> if the class does not fit a version.</param>
    /// <exception cref="InvalidInputException">No approved version fits. The message is about the default version.</exception>
    public async Task<SelectedVersion<T>> SelectAsync<T>(
        Func<ModelDescription, T> bind,
        CancellationToken cancellationToken
    )
    {
        var served = await cluster.Inference.DescribeAsync(model, options, cancellationToken);
        if (options.Reference is not null || served.RowClasses is not { } classes)
            return new(bind(served), options, null);

        // Fitting is not enough: the champion may ignore a property of this class, or give it another meaning.
        if (
            classes.FindEarlier(FindClass(classes)) is { } own
            && await TryBindAsync(classes, own.Version, bind, cancellationToken) is { } kept
        )
            return kept;

        try
        {
            return new(bind(served), options, classes);
        }
        catch (InvalidInputException)
        {
            foreach (var earlier in classes.Earlier)
            {
                if (
                    await TryBindAsync(classes, earlier.Version, bind, cancellationToken) is
                    { } fitting
                )
                    return fitting;
            }
            throw;
        }
    }

    private string FindClass(RowClasses classes) =>
        classes
            .Earlier.Select(each => each.RowClass)
            .Prepend(classes.Current)
            .FirstOrDefault(each =>
                FollowsLabel && each?.EndsWith(rowClass, StringComparison.Ordinal) is true
            )
        ?? rowClass;

    private async Task<SelectedVersion<T>?> TryBindAsync<T>(
        RowClasses classes,
        int version,
        Func<ModelDescription, T> bind,
        CancellationToken cancellationToken
    )
    {
        var byNumber = options with { Reference = version.ToString(CultureInfo.InvariantCulture) };
        try
        {
            var binding = bind(
                await cluster.Inference.DescribeAsync(model, byNumber, cancellationToken)
            );
            if (Interlocked.Exchange(ref _logged, version) != version)
                LogEarlier(logger, model, version);
            return new(binding, options with { Reference = classes.ReferenceTo(version) }, classes);
        }
        catch (Exception error)
            when (error
                    is InvalidInputException
                        or OrleansMlException { Code: OrleansMlErrorCodes.NotFound }
            )
        {
            return null;
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The champion of model {Model} was trained for another class, so this class stays on version {Version}"
    )]
    private static partial void LogEarlier(ILogger logger, string model, int version);
}
