using System.Collections.Concurrent;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;

namespace OrleansMl.Gateway.Tests.Federated;

/// <summary>Records uploaded updates and returns scripted responses.</summary>
public sealed class WorldIntake : IUpdateIntake
{
    public ConcurrentQueue<(TaskClaims Task, UpdateBody Body, byte[] Bytes)> Taken { get; } = new();

    public Func<TaskClaims, UpdateResponse> Answer { get; set; } =
        task => new UpdateResponse { Round = task.Round };

    public async Task<UpdateResponse> SubmitAsync(
        TaskClaims task,
        UpdateBody body,
        CancellationToken cancellationToken
    )
    {
        var answer = Answer(task);
        Taken.Enqueue(
            (
                task,
                body,
                body.File is null
                    ? body.Data.ToArray()
                    : await File.ReadAllBytesAsync(body.File, cancellationToken)
            )
        );
        return answer;
    }
}
