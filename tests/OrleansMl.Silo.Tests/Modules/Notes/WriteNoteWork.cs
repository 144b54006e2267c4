using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Documents;
using OrleansMl.Services.Work;

namespace OrleansMl.Silo.Tests.Modules.Notes;

internal sealed class WriteNoteWork(NoteStore notes, IOptions<NoteOptions> options)
    : IWork<WriteNoteWork.Note, WriteNoteWork.Written>
{
    public Task<Written> RunAsync(WorkContext<Note, Written> work, CancellationToken stop)
    {
        notes.Texts[work.Id] = $"{work.Document.Text} {options.Value.Signature}";
        return Task.FromResult(new Written(notes.Texts.Count));
    }

    public sealed record Note
    {
        [Key("The note's text.")]
        public required string Text { get; init; }
    }

    public sealed record Written(int Notes);
}
