namespace OrleansMl.Core.Training.Tasks;

/// <summary>Asks the <see cref="ITaskViewSource"/> of every task, for code that has a view or a model's name but no version.</summary>
internal static class TaskViewSources
{
    private static readonly ITaskViewSource[] All =
    [
        .. TaskRegistry.All.Select(task => task.Views).OfType<ITaskViewSource>(),
    ];

    /// <summary>Lists the names of views that are reserved for a model.</summary>
    public static IEnumerable<string> NamesOf(string model) =>
        All.Select(source => source.NameOf(model));

    /// <inheritdoc cref="ITaskViewSource.FindModel"/>
    public static string? FindModel(string view, string description) =>
        All.Select(source => source.FindModel(view, description))
            .FirstOrDefault(model => model is not null);

    /// <summary>Returns whether the versions of any task can read a view with these features.</summary>
    public static bool CanRead(IEnumerable<string> features) =>
        All.Any(source => source.CanRead(features));
}
