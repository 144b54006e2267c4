using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Console.Tests.Sweep;

/// <summary>A task that returns a text, stores it as a file, or fails with it.</summary>
internal sealed class EchoWork : IWork<EchoWork.Request, EchoWork.Result>
{
    public const string Kind = "echo";

    public async Task<Result> RunAsync(WorkContext<Request, Result> work, CancellationToken stop)
    {
        var request = work.Document;
        if (request.File is not null)
        {
            using var content = new MemoryStream(Encoding.UTF8.GetBytes(request.Text));
            await work.StoreAsync(request.File, content);
        }

        return request.Fail ? throw new InvalidInputException(request.Text) : new(request.Text);
    }

    internal sealed record Request
    {
        [Key("The text.")]
        public required string Text { get; init; }

        [Key("The name of a file to store the text in.")]
        public string? File { get; init; }

        [Key("The task's subject, as a script's entry is.")]
        public string? Entry { get; init; }

        [Key("Whether to fail, with the text as the error.")]
        public bool Fail { get; init; }
    }

    internal sealed record Result(string Text);
}
