using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Worker.Training;

/// <summary>A running job's connection to its silo.</summary>
/// <param name="Observer">Reports progress and activity, and signals a stop.</param>
/// <param name="Channel">Sends the job's own messages.</param>
/// <param name="Replies">Receives the silo's messages for the job.</param>
internal sealed record SiloLink(
    ITrainingObserver Observer,
    WorkerChannel Channel,
    SiloReplies Replies
);
