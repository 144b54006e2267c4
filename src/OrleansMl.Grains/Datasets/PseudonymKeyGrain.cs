using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Grains.Datasets;

/// <summary>Stores a project's pseudonym key. It is not derived from the cluster keys, whose rotation would break every join.</summary>
[GrainType("pseudonym-key")]
internal sealed class PseudonymKeyGrain(
    [PersistentState("pseudonym-key", GrainStorageNames.Default)]
        IPersistentState<PseudonymKeyState> storage,
    IGrainContext context,
    ILogger<PseudonymKeyGrain> logger
) : Grain, IPseudonymKeyGrain
{
    private const int KeyBytes = 32;

    private readonly DurableState<PseudonymKeyState> _state = new(storage, context, logger);

    public async Task<byte[]> GetAsync(CancellationToken cancellationToken)
    {
        if (_state.Current.Secret is null)
        {
            var secret = Convert.ToBase64String(RandomNumberGenerator.GetBytes(KeyBytes));
            await _state.CommitAsync(new PseudonymKeyState { Secret = secret });
        }
        return Convert.FromBase64String(_state.Current.Secret!);
    }
}
