using OrleansMl.Services.Erasure.Steps;

namespace OrleansMl.Silo.Tests.Modules.Notes;

internal sealed class NoteErasure(NoteStore notes) : IErasureStep
{
    public ErasurePhase Phase => ErasurePhase.Records;

    public async Task RunAsync(ErasurePass pass, CancellationToken cancellationToken)
    {
        foreach (
            var (name, _) in notes.Texts.Where(note => pass.Attempt.Values.OccursIn(note.Value))
        )
            await pass.Attempt.EraseAsync(new("note", name, "the whole note"), () =>
                Task.FromResult(notes.Texts.TryRemove(name, out _))
            );
    }
}
