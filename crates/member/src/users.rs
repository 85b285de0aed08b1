//! Users and roles (etcd `server/auth`). `permissions` says what they may do.
//!
//! They are part of the replicated state. As long as nobody has changed them, they have no effect on
//! its digest or its saved form.

use crate::VecMap;
use serde::{Deserialize, Serialize};

use crate::auth::{
    AuthAnswer, AuthError, AuthRequest, Identity, Password, Permission, ROOT, hash_of_bytes,
};
use crate::edition::Edition;
use crate::permissions::OPEN;

/// All users and roles.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Users {
    pub(crate) is_enabled: bool,
    changes: u64,
    pub(crate) users: VecMap<String, User>,
    /// Permissions by key.
    pub(crate) roles: VecMap<String, Vec<Permission>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct User {
    password: Option<Password>,
    pub(crate) roles: VecMap<String, ()>,
}

impl Users {
    /// Whether clients must sign in.
    pub(crate) fn is_enabled(&self) -> bool {
        self.is_enabled
    }

    /// Whether anyone has ever changed something.
    pub(crate) fn are_changed(&self) -> bool {
        *self != Users::default()
    }

    /// Hash of the whole state.
    pub(crate) fn hash(&self) -> u64 {
        hash_of_bytes(&postcard::to_allocvec(self).expect("names and numbers can be encoded"))
    }

    /// Number of changes, from 1.
    pub(crate) fn revision(&self) -> u64 {
        self.changes + 1
    }

    fn user(&mut self, name: &str) -> Result<&mut User, AuthError> {
        self.users.get_mut(name).ok_or(AuthError::UserNotFound)
    }

    /// Checks the password of a user who signs in.
    pub(crate) fn check_password(&self, name: &str, password: Password) -> Result<(), AuthError> {
        if !self.is_enabled {
            return Err(AuthError::NotEnabled);
        }
        match self.users.get(name).ok_or(AuthError::WrongPassword)?.password {
            None => Err(AuthError::NoPassword),
            Some(own) if own == password => Ok(()),
            Some(_) => Err(AuthError::WrongPassword),
        }
    }

    /// Carries out a request that its user may make.
    #[inline(never)]
    pub(crate) fn apply(
        &mut self,
        request: &AuthRequest,
        edition: Edition,
    ) -> Result<AuthAnswer, AuthError> {
        match request {
            AuthRequest::Status => {
                let (is_enabled, revision) = (self.is_enabled, self.revision());
                return Ok(AuthAnswer::Status { is_enabled, revision });
            }
            AuthRequest::Authenticate { name, password } => {
                self.check_password(name, *password)?;
                let (name, revision) = (name.as_str().into(), self.revision());
                return Ok(AuthAnswer::SignedIn(Identity { name, revision }));
            }
            AuthRequest::UserGet(name) => {
                let user = self.users.get(name).ok_or(AuthError::UserNotFound)?;
                return Ok(AuthAnswer::Names(user.roles.keys().cloned().collect()));
            }
            AuthRequest::UserList => {
                return Ok(AuthAnswer::Names(self.users.keys().cloned().collect()));
            }
            AuthRequest::RoleGet(role) => {
                let permissions = self.roles.get(role).ok_or(AuthError::RoleNotFound)?;
                return Ok(AuthAnswer::Permissions(permissions.clone()));
            }
            AuthRequest::RoleList => {
                return Ok(AuthAnswer::Names(self.roles.keys().cloned().collect()));
            }
            AuthRequest::Enable => {
                let root = self.users.get(ROOT).ok_or(AuthError::NoRootUser)?;
                if !root.roles.contains_key(ROOT) {
                    return Err(AuthError::NoRootRole);
                }
                self.is_enabled = true;
                return Ok(AuthAnswer::Done);
            }
            AuthRequest::Disable if !self.is_enabled => return Ok(AuthAnswer::Done),
            AuthRequest::UserGrantRole { name, role }
                if self.users.get(name).is_some_and(|user| user.roles.contains_key(role)) =>
            {
                return Ok(AuthAnswer::Done);
            }
            _ => self.change(request, edition)?,
        }
        self.changes += 1;
        Ok(AuthAnswer::Done)
    }

    /// Changes something, or says why not.
    fn change(&mut self, request: &AuthRequest, edition: Edition) -> Result<(), AuthError> {
        match request {
            AuthRequest::Disable => self.is_enabled = false,
            AuthRequest::UserAdd { name, .. } if name.is_empty() => {
                return Err(AuthError::UserEmpty);
            }
            AuthRequest::UserAdd { name, .. } if self.users.contains_key(name) => {
                return Err(AuthError::UserExists);
            }
            AuthRequest::UserAdd { name, password } => {
                let user = User { password: *password, roles: VecMap::new() };
                self.users.insert(name.clone(), user);
            }
            AuthRequest::UserDelete(name) if self.is_enabled && name == ROOT => {
                return Err(AuthError::Invalid);
            }
            AuthRequest::UserDelete(name) => {
                self.users.remove(name).ok_or(AuthError::UserNotFound)?;
            }
            AuthRequest::UserPassword { name, password } => {
                let user = self.user(name)?;
                user.password = user.password.map(|_| *password);
            }
            AuthRequest::UserGrantRole { name, role } => {
                let is_known = role == ROOT || self.roles.contains_key(role);
                let user = self.user(name)?;
                if !is_known {
                    return Err(AuthError::RoleNotFound);
                }
                user.roles.insert(role.clone(), ());
            }
            AuthRequest::UserRevokeRole { name, role } => {
                if self.is_enabled && name == ROOT && role == ROOT {
                    return Err(AuthError::Invalid);
                }
                if self.user(name)?.roles.remove(role).is_none() {
                    return Err(AuthError::RoleNotGranted);
                }
            }
            AuthRequest::RoleAdd(role) if role.is_empty() => return Err(AuthError::RoleEmpty),
            AuthRequest::RoleAdd(role) if self.roles.contains_key(role) => {
                return Err(AuthError::RoleExists);
            }
            AuthRequest::RoleAdd(role) => {
                self.roles.insert(role.clone(), Vec::new());
            }
            AuthRequest::RoleDelete(role) => {
                if self.is_enabled && role == ROOT {
                    return Err(AuthError::Invalid);
                }
                self.roles.remove(role).ok_or(AuthError::RoleNotFound)?;
                for user in self.users.values_mut() {
                    user.roles.remove(role);
                }
            }
            AuthRequest::RoleGrantPermission { role, permission } => {
                self.grant(role, permission, edition)?;
            }
            AuthRequest::RoleRevokePermission { role, key, range_end } => {
                let permissions = self.roles.get_mut(role).ok_or(AuthError::RoleNotFound)?;
                let before = permissions.len();
                permissions.retain(|it| (&it.key, &it.range_end) != (key, range_end));
                if permissions.len() == before {
                    return Err(AuthError::PermissionNotGranted);
                }
            }
            AuthRequest::Enable
            | AuthRequest::Status
            | AuthRequest::Authenticate { .. }
            | AuthRequest::UserGet(_)
            | AuthRequest::UserList
            | AuthRequest::RoleGet(_)
            | AuthRequest::RoleList => {}
        }
        Ok(())
    }

    fn grant(
        &mut self,
        role: &str,
        permission: &Permission,
        edition: Edition,
    ) -> Result<(), AuthError> {
        let Permission { access, key, range_end } = permission;
        let (first, end) = (key.as_slice(), range_end.as_slice());
        if first.is_empty() || !(end.is_empty() || end == OPEN || first < end) {
            return Err(AuthError::Invalid);
        }
        let permissions = self.roles.get_mut(role).ok_or(AuthError::RoleNotFound)?;
        let place = permissions.partition_point(|it| it.key < *key);
        let after = permissions.partition_point(|it| it.key <= *key);
        // As in etcd, only the first permission with this key can be updated.
        match permissions.get_mut(place) {
            Some(same) if (&same.key, &same.range_end) == (key, range_end) => same.access = *access,
            _ if edition.corrections().checks_all_permissions => {
                permissions.insert(after, permission.clone())
            }
            _ => permissions.insert(place, permission.clone()),
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use kv_core::Bytes;
    use raft_core::NodeId;
    use testkit::Random;

    use super::*;
    use crate::auth::Access;
    use crate::machine::Machine;
    use crate::permissions::Asker;
    use crate::saved::Saved;

    fn add(name: &str) -> AuthRequest {
        AuthRequest::UserAdd { name: name.to_owned(), password: Some(Password::from("secret")) }
    }

    fn grant(access: Access, key: &[u8], range_end: &[u8]) -> AuthRequest {
        let permission = Permission { access, key: key.into(), range_end: range_end.into() };
        AuthRequest::RoleGrantPermission { role: "reader".to_owned(), permission }
    }

    /// Users with ann, who has the role `reader`, and must sign in.
    fn users() -> Users {
        let mut users = Users::default();
        let [root, ann, reader] = [ROOT, "ann", "reader"].map(str::to_owned);
        for request in [
            add(ROOT),
            add("ann"),
            AuthRequest::RoleAdd(reader.clone()),
            AuthRequest::UserGrantRole { name: root.clone(), role: root },
            AuthRequest::UserGrantRole { name: ann, role: reader },
            AuthRequest::Enable,
        ] {
            assert_eq!(users.apply(&request, Edition::Second), Ok(AuthAnswer::Done), "{request}");
        }
        users
    }

    fn signed_in(users: &mut Users, name: &str) -> Identity {
        let (name, password) = (name.to_owned(), Password::from("secret"));
        match users.apply(&AuthRequest::Authenticate { name, password }, Edition::Second) {
            Ok(AuthAnswer::SignedIn(identity)) => identity,
            other => panic!("{other:?}"),
        }
    }

    /// Compares permissions with a list of all short keys: a range may be read if each of its keys may.
    #[test]
    fn permissions_add_up() {
        let letters = [&b"\0"[..], b"a", b"b"];
        let mut keys = vec![Vec::new()];
        for place in 0..3 {
            let longer = keys.iter().filter(|key| key.len() == place);
            let longer = longer.flat_map(|key| letters.map(|letter| [key, letter].concat()));
            keys.extend(longer.collect::<Vec<_>>());
        }
        let within = |key: &[u8], first: &[u8], end: &[u8]| match end {
            [] => key == first,
            OPEN => key >= first,
            _ => key >= first && key < end,
        };
        let mut random = Random::new(1);
        let bounds: Vec<_> =
            keys.iter().filter(|key| (1..3).contains(&key.len())).cloned().collect();
        let (mut allowed, mut denied) = (0, 0);
        for _ in 0..400 {
            let mut users = users();
            let mut granted = Vec::new();
            for _ in 0..random.below(5) {
                let (first, end) = (random.pick(&bounds), random.pick(&keys[..13]));
                if users.apply(&grant(Access::Read, &first, &end), Edition::Second).is_ok() {
                    granted.push((first, end));
                }
            }
            let ann = signed_in(&mut users, "ann");
            for _ in 0..20 {
                let (first, end) = (random.pick(&bounds), random.pick(&keys[..13]));
                let mut range = keys.iter().filter(|key| within(key, &first, &end)).peekable();
                if range.peek().is_none() {
                    continue;
                }
                let may =
                    range.all(|key| granted.iter().any(|(one, other)| within(key, one, other)));
                let key = Bytes::from(first.as_slice());
                let answer = users.check_read(
                    Asker::new(&ann, Edition::Second),
                    &key,
                    Some(&Bytes::from(end.as_slice())),
                );
                assert_eq!(answer.is_ok(), may, "{first:?} to {end:?} of {granted:?}");
                *(if may { &mut allowed } else { &mut denied }) += 1;
            }
        }
        assert!(allowed > 300 && denied > 300, "{allowed} allowed, {denied} denied");
    }

    #[test]
    fn the_first_edition_has_its_own_order_and_allows_empty_ranges() {
        for (edition, first_end, may) in [(Edition::First, "b", true), (Edition::Second, "", false)]
        {
            let mut users = users();
            for end in [&b""[..], b"b"] {
                users.apply(&grant(Access::Read, b"a", end), edition).expect("valid");
            }
            assert_eq!(
                users.roles.get("reader").expect("a role")[0].range_end,
                Bytes::from(first_end)
            );
            let ann = signed_in(&mut users, "ann");
            let (key, end) = (Bytes::from("z"), Bytes::from("a"));
            assert_eq!(users.check_read(Asker::new(&ann, edition), &key, Some(&end)).is_ok(), may);
            assert_eq!(Password::new(&"p".repeat(73), edition) != Password::TOO_LONG, may);
        }
    }

    /// A change of users or roles ends what was found out when a user signed in.
    #[test]
    fn an_old_sign_in_is_refused() {
        let mut users = users();
        let root = signed_in(&mut users, ROOT);
        let key = Bytes::from("a");
        assert_eq!(users.check_read(Asker::new(&root, Edition::Second), &key, None), Ok(()));
        assert_eq!(users.apply(&add("bob"), Edition::Second), Ok(AuthAnswer::Done));
        assert_eq!(
            users.check_read(Asker::new(&root, Edition::Second), &key, None),
            Err(AuthError::OldRevision)
        );
        assert_eq!(
            users.check_read(Asker::new(&Identity::default(), Edition::Second), &key, None),
            Err(AuthError::UserEmpty)
        );
    }

    /// A snapshot holds users, and one without users is what it was before there were any.
    #[test]
    fn users_are_part_of_a_snapshot() {
        let mut machine = Machine::first([NodeId(1)]);
        let (without, digest) = (Saved::new(&machine, None).data(), machine.digest());
        assert_eq!(Machine::load(&without), machine);
        machine.users = users();
        assert_ne!(machine.digest(), digest);
        let with = Saved::new(&machine, None).data();
        assert!(with.as_slice().starts_with(without.as_slice()));
        assert_eq!(Machine::load(&with), machine);
    }
}
