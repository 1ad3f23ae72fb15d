namespace ZabbixDR.Engine.Files;

/// <summary>Why a server's certificate is rejected.</summary>
/// <param name="Fault">The kind of fault, which decides the remedy.</param>
/// <param name="Reason">The reason, as a clause.</param>
internal sealed record CertificateRefusal(CertificateFault Fault, string Reason);

/// <summary>The faults of a server's certificate that have different remedies.</summary>
internal enum CertificateFault
{
    Untrusted,
    Expired,
    NotYetValid,
    CaExpired,
    OtherName,
}
