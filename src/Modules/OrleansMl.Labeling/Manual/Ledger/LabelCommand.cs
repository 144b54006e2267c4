namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>An entry of the <see cref="ILabelLog"/>.</summary>
/// <param name="Id">The idempotency key, unique per caller.</param>
/// <param name="Caller">The name of the API key or signed-in user.</param>
/// <param name="Fingerprint">A hash of the request, to detect an ID that is reused for other content.</param>
/// <param name="Count">The number of edits.</param>
/// <param name="Edits">The edits, from <see cref="LabelEdits.Encode"/>.</param>
/// <param name="Notes">The notes of the receipt.</param>
public sealed record LabelCommand(
    string Id,
    string Caller,
    long Fingerprint,
    int Count,
    byte[] Edits,
    IReadOnlyList<string> Notes
);
