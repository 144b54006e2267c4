using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Tasks;

/// <summary>Defines and recognizes the feature views in which a task's versions look up their inputs. No such view is joined to the training rows.</summary>
internal interface ITaskViewSource
{
    /// <summary>Returns the view of a configuration, which a submission saves and publishes.</summary>
    TaskView Of(TrainingConfig config);

    /// <summary>Returns the name that is reserved for a model's own view.</summary>
    string NameOf(string model);

    /// <summary>Returns the model whose run created a view; null for any other view.</summary>
    string? FindModel(string view, string description);

    /// <summary>Returns whether the task's versions can read a view with these features.</summary>
    bool CanRead(IEnumerable<string> features);
}
