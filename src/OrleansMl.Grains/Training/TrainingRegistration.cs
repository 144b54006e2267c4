using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansMl.Core.Work;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Training;
using OrleansMl.Services.Training.Data;
using OrleansMl.Services.Training.Online;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Training;

internal static class TrainingRegistration
{
    /// <summary>Adds training runs and their submission.</summary>
    public static void AddTraining(this IServiceCollection services)
    {
        services.AddCheckedOptions<TrainingRunOptions>(TrainingRunOptions.Section);
        services.TryAddSingleton<TrainingStarts>();
        services.TryAddSingleton<TrainingSlots>();
        services.TryAddSingleton<TrainingEncoders>();
        services.TryAddSingleton<DataResolver>();
        services.TryAddSingleton<PrivateSubmission>();
        services.TryAddSingleton<SubmissionDefaults>();
        services.TryAddSingleton<TaskViews>();
        services.TryAddSingleton<RunSubmission>();
        services.TryAddSingleton<OnlineContinuations>();
        services.AddKeyedSingleton<IAttemptRunner, TrainingRunner>(WorkKey.RunType);
        services.AddSingleton<DeletionRule, RunRule>();
        services.AddSingleton<UsageSource, RunUsages>();
    }
}
